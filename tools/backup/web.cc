#include "backup/web.h"

#include <fmt/format.h>

#include <cstdlib>
#include <memory>
#include <sstream>

#include <boost/property_tree/xml_parser.hpp>

namespace steno::backup {
namespace {

constexpr long kConnectMsMax = 10'000;
// A transfer that is slower than this for so long is given up, and tried again.
constexpr long kBytesASecondMin = 1'000;
constexpr long kSlowSecondsMax = 30;

CURL* HandleOfThread() {
  thread_local const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle(curl_easy_init(),
                                                                                curl_easy_cleanup);
  return handle.get();
}

}  // namespace

std::string Setting(const char* name, const std::string& otherwise) {
  const char* const value = std::getenv(name);
  return value == nullptr || *value == '\0' ? otherwise : value;
}

std::string Escape(std::string_view text, bool keep_slashes) {
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       c == '-' || c == '.' || c == '_' || c == '~' || (keep_slashes && c == '/');
    out += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

boost::property_tree::ptree ParseXml(const std::string& text) {
  boost::property_tree::ptree tree;
  std::istringstream in(text);
  try {
    boost::property_tree::read_xml(in, tree);
  } catch (const boost::property_tree::xml_parser_error&) {
    tree.clear();
  }
  return tree;
}

Request::Request(const std::string& url) : curl_(HandleOfThread()) {
  Set(CURLOPT_URL, url.c_str());
  Set(CURLOPT_NOSIGNAL, 1L);
  Set(CURLOPT_CONNECTTIMEOUT_MS, kConnectMsMax);
  Set(CURLOPT_LOW_SPEED_LIMIT, kBytesASecondMin);
  Set(CURLOPT_LOW_SPEED_TIME, kSlowSecondsMax);
  const std::string authorities = Setting("AWS_CA_BUNDLE");
  if (!authorities.empty()) Set(CURLOPT_CAINFO, authorities.c_str());
}

Request::~Request() {
  curl_easy_reset(curl_);
  curl_slist_free_all(headers_);
}

void Request::SetBody(std::string_view body) {
  if (body.empty()) return;
  Set(CURLOPT_POSTFIELDS, &body.front());
  Set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
}

absl::StatusOr<Response> Request::Send() {
  Response response;
  char why[CURL_ERROR_SIZE] = "";
  Set(CURLOPT_HTTPHEADER, headers_);
  Set(CURLOPT_ERRORBUFFER, why);
  Set(CURLOPT_WRITEDATA, &response.body);
  Set(
      CURLOPT_WRITEFUNCTION, +[](char* data, size_t size, size_t count, std::string* body) {
        body->append(data, size * count);
        return size * count;
      });
  const CURLcode code = curl_easy_perform(curl_);
  if (code != CURLE_OK)
    return absl::UnavailableError(*why == '\0' ? curl_easy_strerror(code) : why);
  curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &response.status);
  curl_header* region = nullptr;
  if (curl_easy_header(curl_, "x-amz-bucket-region", 0, CURLH_HEADER, -1, &region) == CURLHE_OK) {
    response.bucket_region = region->value;
  }
  return response;
}

}  // namespace steno::backup
