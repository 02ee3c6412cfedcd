#include "login/read_source.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>

#include "auth/rules/config_lines.h"

namespace steno::login {
namespace {

// A login may wait for it, and has ten seconds in all.
constexpr long kFetchTimeoutMs = 4'000;

size_t AppendBody(char* data, size_t size, size_t count, std::string* body) {
  body->append(data, size * count);
  return body->size() > auth::kConfigBytesMax ? 0 : size * count;
}

int IsCancelled(const std::atomic<bool>* cancelled, curl_off_t, curl_off_t, curl_off_t,
                curl_off_t) {
  return cancelled->load() ? 1 : 0;
}

}  // namespace

absl::StatusOr<std::string> ReadSmallFile(const std::string& path) {
  std::error_code error;
  // It fails for what is no regular file; reading a pipe could block for ever.
  const uintmax_t size = std::filesystem::file_size(path, error);
  if (error) return absl::UnavailableError(error.message());
  if (size > auth::kConfigBytesMax) return absl::UnavailableError("the file is larger than 1 MiB");
  std::ifstream stream(path, std::ios::binary);
  if (!stream.is_open()) return absl::UnavailableError(std::generic_category().message(errno));
  std::string text(size, '\0');
  if (!stream.read(text.data(), std::ssize(text)) || stream.peek() != EOF) {
    return absl::UnavailableError("the file could not be read to its end");
  }
  return text;
}

absl::StatusOr<std::string> FetchHttps(const std::string& url, const std::string& ca_path,
                                       const std::atomic<bool>* cancelled) {
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(),
                                                                 curl_easy_cleanup);
  if (curl == nullptr) return absl::UnavailableError("libcurl cannot start");
  CURLcode code = CURLE_OK;
  const auto set = [&](CURLoption option, auto value) {
    if (code == CURLE_OK) code = curl_easy_setopt(curl.get(), option, value);
  };
  std::string body;
  set(CURLOPT_URL, url.c_str());
  set(CURLOPT_PROTOCOLS_STR, "https");
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_TIMEOUT_MS, kFetchTimeoutMs);
  set(CURLOPT_USERAGENT, "steno");
  set(CURLOPT_WRITEFUNCTION, &AppendBody);
  set(CURLOPT_WRITEDATA, &body);
  set(CURLOPT_NOPROGRESS, 0L);
  set(CURLOPT_XFERINFOFUNCTION, &IsCancelled);
  set(CURLOPT_XFERINFODATA, cancelled);
  const char* const authorities = ca_path.empty() ? std::getenv("SSL_CERT_FILE") : ca_path.c_str();
  if (authorities != nullptr && *authorities != '\0') {
    set(CURLOPT_CAINFO, authorities);
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
  if (code == CURLE_OK) code = curl_easy_perform(curl.get());
  if (body.size() > auth::kConfigBytesMax) {
    return absl::UnavailableError("the response is larger than 1 MiB");
  }
  if (code != CURLE_OK) return absl::UnavailableError(curl_easy_strerror(code));
  long status = 0;
  curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &status);
  if (status != 200) return absl::UnavailableError(fmt::format("HTTP status {}", status));
  return body;
}

}  // namespace steno::login
