// Backups in a store that speaks Amazon's S3, by libcurl, which signs the requests.
#include "backup/s3.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <map>
#include <sstream>
#include <thread>
#include <utility>

#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>

#include "absl/strings/escaping.h"
#include "auth/verifier.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

constexpr std::string_view kScheme = "s3://";
constexpr int kAttemptsMax = 8;
constexpr auto kFirstPause = std::chrono::milliseconds(200);
constexpr int64_t kConnectMsMax = 10'000;
// A transfer that is slower than this for so long is given up, and tried again.
constexpr int64_t kBytesASecondMin = 1'000;
constexpr int64_t kSlowSecondsMax = 30;

using Query = std::map<std::string, std::string>;  // in the order that is signed

std::string Setting(const char* name, const char* otherwise = "") {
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

struct Response {
  long status = 0;
  std::string body;
};

class Request {
 public:
  Request() : curl_(curl_easy_init()) {}
  ~Request() {
    curl_slist_free_all(headers_);
    curl_easy_cleanup(curl_);
  }
  Request(const Request&) = delete;

  template <typename Value>
  void Set(CURLoption option, Value value) {
    curl_easy_setopt(curl_, option, value);
  }
  void AddHeader(const std::string& header) {
    headers_ = curl_slist_append(headers_, header.c_str());
  }
  absl::StatusOr<Response> Send() {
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
    if (code != CURLE_OK) {
      return absl::UnavailableError(*why == '\0' ? curl_easy_strerror(code) : why);
    }
    curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &response.status);
    return response;
  }

 private:
  CURL* const curl_;
  curl_slist* headers_ = nullptr;
};

using Tree = boost::property_tree::ptree;

Tree ParseXml(const std::string& text) {
  Tree tree;
  std::istringstream in(text);
  try {
    boost::property_tree::read_xml(in, tree);
  } catch (const boost::property_tree::xml_parser_error&) {
    tree.clear();
  }
  return tree;
}

class S3Place final : public Place {
 public:
  explicit S3Place(S3Address address) : address_(std::move(address)) {}

  absl::Status Write(const std::string& name, std::string_view bytes) override {
    return Call("PUT", name, {}, bytes).status();
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    const absl::Status status = Call("PUT", name, {}, bytes, "If-None-Match: *").status();
    if (!absl::IsUnimplemented(status)) return status;
    // The store has no conditional writes.
    const absl::Status read = Read(name).status();
    if (read.ok()) return absl::AlreadyExistsError(name + " exists");
    return absl::IsNotFound(read) ? Write(name, bytes) : read;
  }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    return Call("GET", name, {}, {});
  }
  absl::Status Remove(const std::string& name) override {
    const absl::Status status = Call("DELETE", name, {}, {}).status();
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  }
  absl::StatusOr<std::vector<std::string>> List() override {
    std::vector<std::string> names;
    Query query = {{"list-type", "2"}, {"prefix", address_.prefix}};
    for (;;) {
      ASSIGN_OR_RETURN(const std::string text, Call("GET", std::nullopt, query, {}));
      const Tree tree = ParseXml(text);
      const auto result = tree.get_child_optional("ListBucketResult");
      if (!result.has_value()) return absl::DataLossError("what answers is no S3 store");
      for (const auto& [tag, child] : *result) {
        if (tag != "Contents") continue;
        const std::string key = child.get<std::string>("Key", "");
        if (key.starts_with(address_.prefix)) names.push_back(key.substr(address_.prefix.size()));
      }
      const std::string next = result->get<std::string>("NextContinuationToken", "");
      if (next.empty()) break;
      query["continuation-token"] = next;
    }
    std::ranges::sort(names);
    return names;
  }

 private:
  std::string UrlOf(const std::optional<std::string>& name, const Query& query) const {
    std::string url = address_.url;
    if (name.has_value()) url += "/" + Escape(address_.prefix + *name, /*keep_slashes=*/true);
    char between = '?';
    for (const auto& [key, value] : query) {
      url += between + Escape(key, false) + "=" + Escape(value, false);
      between = '&';
    }
    return url;
  }

  absl::StatusOr<Response> TryCall(const char* method, const std::string& url,
                                   std::string_view body, const char* condition) const {
    Request request;
    if (condition != nullptr) request.AddHeader(condition);
    const std::string user = address_.key_id + ":" + address_.secret;
    const std::string signature = "aws:amz:" + address_.region + ":s3";
    request.AddHeader("x-amz-content-sha256: " + absl::BytesToHexString(auth::Sha256(body)));
    if (!address_.token.empty()) request.AddHeader("x-amz-security-token: " + address_.token);
    request.AddHeader("Content-Type: application/octet-stream");
    request.Set(CURLOPT_URL, url.c_str());
    request.Set(CURLOPT_CUSTOMREQUEST, method);
    request.Set(CURLOPT_USERPWD, user.c_str());
    request.Set(CURLOPT_AWS_SIGV4, signature.c_str());
    request.Set(CURLOPT_NOSIGNAL, 1L);
    // A header that keeps curl from asking first would be signed, and not sent.
    request.Set(CURLOPT_EXPECT_100_TIMEOUT_MS, 1L);
    request.Set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(kConnectMsMax));
    request.Set(CURLOPT_LOW_SPEED_LIMIT, static_cast<long>(kBytesASecondMin));
    request.Set(CURLOPT_LOW_SPEED_TIME, static_cast<long>(kSlowSecondsMax));
    if (!address_.authorities.empty()) {
      request.Set(CURLOPT_CAINFO, address_.authorities.c_str());
    }
    if (!body.empty()) {
      request.Set(CURLOPT_POSTFIELDS, &body.front());
      request.Set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    }
    return request.Send();
  }

  // The body of the answer. What may pass is tried again.
  absl::StatusOr<std::string> Call(const char* method, const std::optional<std::string>& name,
                                   const Query& query, std::string_view body,
                                   const char* condition = nullptr) const {
    const std::string url = UrlOf(name, query);
    auto pause = kFirstPause;
    for (int attempt = 1;; ++attempt, pause *= 2) {
      absl::StatusOr<Response> response = TryCall(method, url, body, condition);
      constexpr long kOk = 200;
      constexpr long kEndOfOk = 300;
      constexpr long kConflict = 409;
      constexpr long kPreconditionFailed = 412;
      constexpr long kTooManyRequests = 429;
      constexpr long kNotImplemented = 501;
      constexpr long kServerErrors = 500;
      if (response.ok() && response->status >= kOk && response->status < kEndOfOk) {
        return std::move(response->body);
      }
      if (response.ok() && condition != nullptr) {
        if (response->status == kPreconditionFailed)
          return absl::AlreadyExistsError(url + " exists");
        if (response->status == kNotImplemented) return absl::UnimplementedError(condition);
      }
      // kConflict: another conditional write of that object is in flight.
      const bool passes = !response.ok() || response->status >= kServerErrors ||
                          (response->status == kConflict && condition != nullptr) ||
                          response->status == kTooManyRequests;
      if (!passes || attempt == kAttemptsMax) return Explain(url, response);
      std::this_thread::sleep_for(pause);
    }
  }

  static absl::Status Explain(const std::string& url, const absl::StatusOr<Response>& response) {
    if (!response.ok()) {
      return absl::UnavailableError(
          fmt::format("{}: {}", url, std::string(response.status().message())));
    }
    const Tree tree = ParseXml(response->body);
    const std::string text =
        fmt::format("{}: HTTP {} {}", url, response->status, tree.get("Error.Message", ""));
    constexpr long kNotFound = 404;
    if (response->status == kNotFound) return absl::NotFoundError(text);
    return absl::FailedPreconditionError(text);
  }

  const S3Address address_;
};

}  // namespace

bool IsS3(std::string_view where) {
  return where.starts_with(kScheme);
}

absl::StatusOr<S3Address> ParseS3Address(std::string_view where) {
  std::string_view rest = where.substr(kScheme.size());
  const std::string_view bucket = rest.substr(0, rest.find('/'));
  if (bucket.empty()) return absl::InvalidArgumentError("s3://BUCKET/PREFIX names a bucket");
  rest.remove_prefix(std::min(bucket.size() + 1, rest.size()));
  S3Address address{.prefix = std::string(rest)};
  if (!address.prefix.empty() && !address.prefix.ends_with('/')) address.prefix += '/';
  address.region = Setting("AWS_REGION", "us-east-1");
  address.key_id = Setting("AWS_ACCESS_KEY_ID");
  address.secret = Setting("AWS_SECRET_ACCESS_KEY");
  address.token = Setting("AWS_SESSION_TOKEN");
  address.authorities = Setting("AWS_CA_BUNDLE");
  if (address.key_id.empty() || address.secret.empty()) {
    return absl::InvalidArgumentError(
        "an S3 store needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment");
  }
  // Other stores than Amazon's have buckets in the path, as names below theirs would need a
  // certificate and an address each.
  std::string endpoint = Setting("AWS_ENDPOINT_URL");
  while (endpoint.ends_with('/')) endpoint.pop_back();
  address.url = endpoint.empty()
                    ? fmt::format("https://{}.s3.{}.amazonaws.com", bucket, address.region)
                    : fmt::format("{}/{}", endpoint, bucket);
  return address;
}

std::unique_ptr<Place> OpenS3(S3Address address) {
  return std::make_unique<S3Place>(std::move(address));
}

}  // namespace steno::backup
