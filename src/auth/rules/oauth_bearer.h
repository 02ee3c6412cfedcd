// The messages of the SASL mechanism OAUTHBEARER (RFC 7628), as PostgreSQL 18 uses it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "auth/rules/token.h"

namespace steno::auth {

inline constexpr std::string_view kOAuthBearer = "OAUTHBEARER";

// Returns the token in the client's first message. It is empty if the client only asks where to
// get one. An error contains no part of the message.
absl::StatusOr<std::string> ParseBearerMessage(std::string_view message);

// Returns the answer to a missing or refused token, which names the issuer and the scopes.
// REQUIRES: `demands` has an issuer.
std::string BearerChallenge(const TokenDemands& demands);

}  // namespace steno::auth
