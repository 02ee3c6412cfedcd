#include "auth/rules/oauth_bearer.h"

#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "auth/rules/json_value.h"
#include "base/check.h"

namespace steno::auth {
namespace {

constexpr char kPairEnd = '\x01';

absl::StatusOr<std::string> TokenOfCredentials(std::string_view value) {
  constexpr char kScheme[] = "Bearer ";
  if (value.empty()) return std::string();
  if (!absl::StartsWithIgnoreCase(std::string(value), kScheme)) {
    return absl::InvalidArgumentError("the scheme is not Bearer");
  }
  const size_t begin = value.find_first_not_of(' ', sizeof kScheme - 1);
  if (begin == std::string_view::npos) return absl::InvalidArgumentError("the token is missing");
  return std::string(value.substr(begin));
}

}  // namespace

absl::StatusOr<std::string> ParseBearerMessage(std::string_view message) {
  constexpr size_t kHeaderBytes = 4;
  if (!message.starts_with("n,,\x01") && !message.starts_with("y,,\x01")) {
    return absl::InvalidArgumentError(
        "expected a header without channel binding or an authorization identity");
  }
  message.remove_prefix(kHeaderBytes);
  std::optional<std::string_view> credentials;
  while (!message.starts_with(kPairEnd)) {
    const size_t end = message.find(kPairEnd);
    const std::string_view pair = message.substr(0, end);
    const size_t equals = pair.find('=');
    if (end == std::string_view::npos || equals == std::string_view::npos) {
      return absl::InvalidArgumentError("a key and value are incomplete");
    }
    if (pair.substr(0, equals) == "auth") {
      if (credentials.has_value()) return absl::InvalidArgumentError("auth is repeated");
      credentials = pair.substr(equals + 1);
    }
    message.remove_prefix(end + 1);
  }
  if (message.size() > 1) return absl::InvalidArgumentError("data follows the end");
  if (!credentials.has_value()) return absl::InvalidArgumentError("auth is missing");
  return TokenOfCredentials(*credentials);
}

std::string BearerChallenge(const TokenDemands& demands) {
  const std::string discovery = demands.issuers.front() + "/.well-known/openid-configuration";
  const std::string scope = absl::StrJoin(demands.requested_scopes, " ");
  const JsonPtr challenge(json_pack("{ssssss}", "status", "invalid_token", "openid-configuration",
                                    discovery.c_str(), "scope", scope.c_str()));
  CHECK(challenge != nullptr);
  std::string text(json_dumpb(challenge.get(), nullptr, 0, 0), '\0');
  json_dumpb(challenge.get(), text.data(), text.size(), 0);
  return text;
}

}  // namespace steno::auth
