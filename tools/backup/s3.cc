// Backups in a store that speaks Amazon's S3, by libcurl, which signs the requests.
#include "backup/s3.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <thread>
#include <utility>

#include "absl/strings/escaping.h"
#include "auth/verifier.h"
#include "backup/s3_credentials.h"
#include "backup/web.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

constexpr std::string_view kScheme = "s3://";
constexpr int kAttemptsMax = 8;
constexpr long kRequestTimeout = 408;
constexpr auto kFirstPause = std::chrono::milliseconds(200);

using Query = std::map<std::string, std::string>;  // in the order that is signed
using Tree = boost::property_tree::ptree;

class S3Place final : public Place {
 public:
  explicit S3Place(S3Address address) : address_(std::move(address)) {}

  absl::Status Write(const std::string& name, std::string_view bytes) override {
    return Call("PUT", name, {}, bytes).status();
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    const absl::Status status = Call("PUT", name, {}, bytes, "If-None-Match: *").status();
    if (!absl::IsUnimplemented(status)) return status;
    // The store has no conditional writes. It may answer 403 to a read of a missing object.
    ASSIGN_OR_RETURN(const auto names, ListBetween(name.substr(0, name.size() - 1), name + "0"));
    if (std::ranges::count(names, name) > 0) return absl::AlreadyExistsError(name + " exists");
    return Write(name, bytes);
  }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    return Call("GET", name, {}, {});
  }
  absl::Status Remove(const std::string& name) override {
    const absl::Status status = Call("DELETE", name, {}, {}).status();
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  }
  absl::StatusOr<std::vector<std::string>> ListBetween(const std::string& after,
                                                       const std::string& before) override {
    std::vector<std::string> names;
    Query query = {{"list-type", "2"}, {"prefix", address_.prefix}};
    query["prefix"].append(after.begin(), std::ranges::mismatch(after, before).in1);
    if (!after.empty()) query["start-after"] = address_.prefix + after;
    const auto is_late = [&](const std::string& name) { return !before.empty() && name >= before; };
    for (std::string last_key;;) {
      ASSIGN_OR_RETURN(const Tree page, ReadListing(query));
      const std::string previous = last_key;
      for (const auto& [tag, child] : page) {
        if (tag != "Contents") continue;
        const std::string key = child.get<std::string>("Key", "");
        last_key = std::max(last_key, key);
        if (key.starts_with(address_.prefix)) names.push_back(key.substr(address_.prefix.size()));
      }
      if (!names.empty() && is_late(names.back())) break;
      if (std::string next = page.get<std::string>("NextContinuationToken", ""); !next.empty()) {
        query["continuation-token"] = std::move(next);
        continue;
      }
      if (page.get<std::string>("IsTruncated", "") != "true") break;
      if (last_key == previous) {
        return absl::UnavailableError("the store cuts its listing short, and does not continue it");
      }
      query.erase("continuation-token");
      query["start-after"] = last_key;
      // Stores that know only version 1 of the request have this instead.
      if (page.count("Marker") > 0) query["marker"] = last_key;
    }
    std::erase_if(names, [&](const std::string& name) {
      return name <= after || is_late(name) || std::ranges::count(name, '/') > 1;
    });
    std::ranges::sort(names);
    return names;
  }

 private:
  // The status 200 is sent before the body, which may then be cut short.
  absl::StatusOr<Tree> ReadListing(const Query& query) {
    constexpr int kListingAttempts = 3;
    for (int attempt = 1;; ++attempt) {
      ASSIGN_OR_RETURN(const std::string text, Call("GET", std::nullopt, query, {}));
      const Tree tree = ParseXml(text);
      const auto result = tree.get_child_optional("ListBucketResult");
      if (result.has_value()) return *result;
      if (attempt == kListingAttempts) return absl::DataLossError("what answers is no S3 store");
      std::this_thread::sleep_for(kFirstPause);
    }
  }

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
                                   std::string_view body, const char* condition) {
    ASSIGN_OR_RETURN(const S3Keys keys, credentials_.Get());
    Request request(url);
    if (condition != nullptr) request.AddHeader(condition);
    const std::string signature = "aws:amz:" + address_.region + ":s3";
    const std::string digest = auth::Sha256(body);
    request.AddHeader("x-amz-content-sha256: " + absl::BytesToHexString(digest));
    // Buckets with Object Lock require a checksum.
    if (!body.empty()) request.AddHeader("x-amz-checksum-sha256: " + absl::Base64Escape(digest));
    if (!keys.token.empty()) request.AddHeader("x-amz-security-token: " + keys.token);
    request.AddHeader("Content-Type: application/octet-stream");
    request.Set(CURLOPT_CUSTOMREQUEST, method);
    request.Set(CURLOPT_USERNAME, keys.id.c_str());
    request.Set(CURLOPT_PASSWORD, keys.secret.c_str());
    request.Set(CURLOPT_AWS_SIGV4, signature.c_str());
    // A header that keeps curl from asking first would be signed, and not sent.
    request.Set(CURLOPT_EXPECT_100_TIMEOUT_MS, 1L);
    request.SetBody(body);
    return request.Send();
  }

  // The body of the answer. What may pass is tried again.
  absl::StatusOr<std::string> Call(const char* method, const std::optional<std::string>& name,
                                   const Query& query, std::string_view body,
                                   const char* condition = nullptr) {
    const std::string url = UrlOf(name, query);
    auto pause = kFirstPause;
    for (int attempt = 1;; ++attempt, pause *= 2) {
      absl::StatusOr<Response> response = TryCall(method, url, body, condition);
      if (!response.ok() && !absl::IsUnavailable(response.status())) return response.status();
      constexpr long kOk = 200;
      constexpr long kTemporaryRedirect = 307;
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
      const std::string code = response.ok() ? ParseXml(response->body).get("Error.Code", "") : "";
      if (code == "ExpiredToken") credentials_.Expire();
      // kConflict: another conditional write of that object is in flight.
      const bool passes = !response.ok() || response->status >= kServerErrors ||
                          (response->status == kConflict && condition != nullptr) ||
                          response->status == kTooManyRequests ||
                          response->status == kRequestTimeout ||
                          response->status == kTemporaryRedirect || code == "RequestTimeout" ||
                          code == "ExpiredToken";
      if (!passes || attempt == kAttemptsMax) return Explain(url, response);
      std::this_thread::sleep_for(pause);
    }
  }

  absl::Status Explain(const std::string& url, const absl::StatusOr<Response>& response) const {
    if (!response.ok()) {
      return absl::UnavailableError(
          fmt::format("{}: {}", url, std::string(response.status().message())));
    }
    const Tree tree = ParseXml(response->body);
    std::string text =
        fmt::format("{}: HTTP {} {}", url, response->status, tree.get("Error.Message", ""));
    if (!response->bucket_region.empty() && response->bucket_region != address_.region) {
      text += "; the bucket needs AWS_REGION=" + response->bucket_region;
    }
    constexpr long kNotFound = 404;
    constexpr long kTooManyRequests = 429;
    constexpr long kServerErrors = 500;
    if (response->status >= kServerErrors || response->status == kTooManyRequests ||
        response->status == kRequestTimeout) {
      return absl::UnavailableError(text);
    }
    if (response->status == kNotFound) return absl::NotFoundError(text);
    return absl::FailedPreconditionError(text);
  }

  const S3Address address_;
  S3Credentials credentials_{address_.region};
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
  address.region = Setting("AWS_REGION", Setting("AWS_DEFAULT_REGION", "us-east-1"));
  // Other stores than Amazon's have buckets in the path, as names below theirs would need a
  // certificate and an address each. Amazon's certificate does not cover a bucket with a dot.
  std::string endpoint = Setting("AWS_ENDPOINT_URL_S3", Setting("AWS_ENDPOINT_URL"));
  while (endpoint.ends_with('/')) endpoint.pop_back();
  const std::string path_style = Setting("AWS_S3_FORCE_PATH_STYLE", "true");
  if (const size_t host = endpoint.find("://");
      host != std::string::npos && path_style == "false") {
    address.url = endpoint.insert(host + 3, fmt::format("{}.", bucket));
    return address;
  }
  if (endpoint.empty() && bucket.find('.') != std::string_view::npos) {
    endpoint = fmt::format("https://s3.{}.amazonaws.com", address.region);
  }
  address.url = endpoint.empty()
                    ? fmt::format("https://{}.s3.{}.amazonaws.com", bucket, address.region)
                    : fmt::format("{}/{}", endpoint, bucket);
  return address;
}

std::unique_ptr<Place> OpenS3(S3Address address) {
  return std::make_unique<S3Place>(std::move(address));
}

}  // namespace steno::backup
