#include "backup/s3_credentials.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

#include <boost/property_tree/json_parser.hpp>

#include "absl/time/clock.h"
#include "backup/web.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

// Kubernetes replaces the file from time to time, so it is read for each request.
absl::StatusOr<std::string> ReadToken(const std::string& path) {
  std::string token;
  if (std::getline(std::ifstream(path), token)) return token;
  return absl::InvalidArgumentError(path + ": cannot read the token");
}

absl::StatusOr<std::string> AskForKeys(const std::string& url, Request* request) {
  constexpr long kOk = 200;
  constexpr long kTooManyRequests = 429;
  constexpr long kServerErrors = 500;
  ASSIGN_OR_RETURN(const Response response, request->Send());
  if (response.status == kOk) return response.body;
  const boost::property_tree::ptree error = ParseXml(response.body);
  const std::string text = fmt::format("no credentials from {}: HTTP {} {}", url, response.status,
                                       error.get("ErrorResponse.Error.Message", ""));
  // STS reports these two with status 400.
  const std::string code = error.get("ErrorResponse.Error.Code", "");
  const bool passes = response.status >= kServerErrors || response.status == kTooManyRequests ||
                      code == "Throttling" || code == "IDPCommunicationError";
  return passes ? absl::UnavailableError(text) : absl::PermissionDeniedError(text);
}

absl::StatusOr<S3Keys> KeysIn(const boost::property_tree::ptree& tree, const std::string& path,
                              const char* token) {
  S3Keys keys{tree.get(path + "AccessKeyId", ""), tree.get(path + "SecretAccessKey", ""),
              tree.get(path + token, "")};
  if (keys.id.empty() || keys.secret.empty() ||
      !absl::ParseTime(absl::RFC3339_full, tree.get(path + "Expiration", ""), &keys.expires,
                       nullptr)) {
    return absl::InvalidArgumentError("the credentials service has sent no credentials");
  }
  return keys;
}

absl::StatusOr<S3Keys> AssumeRole(const std::string& token_file, const std::string& region) {
  ASSIGN_OR_RETURN(const std::string token, ReadToken(token_file));
  const std::string url =
      Setting("AWS_ENDPOINT_URL_STS",
              Setting("AWS_ENDPOINT_URL", fmt::format("https://sts.{}.amazonaws.com/", region)));
  const std::string body = fmt::format(
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}&RoleSessionName={}&"
      "WebIdentityToken={}",
      Escape(Setting("AWS_ROLE_ARN"), false),
      Escape(Setting("AWS_ROLE_SESSION_NAME", "steno"), false), Escape(token, false));
  Request request(url);
  request.SetBody(body);
  ASSIGN_OR_RETURN(const std::string answer, AskForKeys(url, &request));
  return KeysIn(ParseXml(answer),
                "AssumeRoleWithWebIdentityResponse.AssumeRoleWithWebIdentityResult.Credentials.",
                "SessionToken");
}

absl::StatusOr<S3Keys> AskContainerAgent(const std::string& url) {
  std::string token = Setting("AWS_CONTAINER_AUTHORIZATION_TOKEN");
  if (const std::string file = Setting("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); !file.empty()) {
    ASSIGN_OR_RETURN(token, ReadToken(file));
  }
  Request request(url);
  request.Set(CURLOPT_PROXY, "");  // the agent runs on this machine
  if (!token.empty()) request.AddHeader("Authorization: " + token);
  ASSIGN_OR_RETURN(const std::string answer, AskForKeys(url, &request));
  boost::property_tree::ptree tree;
  std::istringstream in(answer);
  try {
    boost::property_tree::read_json(in, tree);
  } catch (const boost::property_tree::json_parser_error&) {
    tree.clear();
  }
  return KeysIn(tree, "", "Token");
}

absl::StatusOr<S3Keys> FetchKeys(const std::string& region) {
  S3Keys keys{Setting("AWS_ACCESS_KEY_ID"), Setting("AWS_SECRET_ACCESS_KEY"),
              Setting("AWS_SESSION_TOKEN"), absl::InfiniteFuture()};
  if (!keys.id.empty() && !keys.secret.empty()) return keys;
  if (const std::string file = Setting("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty())
    return AssumeRole(file, region);
  if (const std::string url = Setting("AWS_CONTAINER_CREDENTIALS_FULL_URI"); !url.empty())
    return AskContainerAgent(url);
  return absl::InvalidArgumentError(
      "an S3 store needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or "
      "AWS_WEB_IDENTITY_TOKEN_FILE, or AWS_CONTAINER_CREDENTIALS_FULL_URI");
}

}  // namespace

absl::StatusOr<S3Keys> S3Credentials::Get() {
  absl::MutexLock lock(&mu_);
  if (keys_.expires - absl::Now() < absl::Minutes(5)) {
    ASSIGN_OR_RETURN(keys_, FetchKeys(region_));
  }
  return keys_;
}

void S3Credentials::Expire() {
  absl::MutexLock lock(&mu_);
  keys_.expires = absl::InfinitePast();
}

}  // namespace steno::backup
