// Verification of signed JSON Web Tokens (RFC 7519). cjose checks the signature and Jansson parses
// JSON; this file decides which algorithms, keys and claims are acceptable. No message contains a
// part of the token. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace steno::auth {

inline constexpr size_t kTokenBytesMax = 65'535;

struct TokenDemands {
  std::vector<std::string> issuers;  // `iss` must be one of them
  std::vector<std::string>
      audiences;                    // `aud`, or else an access token's `client_id`, must have one
  std::vector<std::string> scopes;  // `scope` or `scp` must contain all of them
  std::string identity_claim = "sub";
  std::vector<std::string> requested_scopes = {};  // what clients are told to ask the issuer for
};

// An issuer's public keys. Immutable and thread-safe.
class KeySet {
 public:
  // Parses a JWK Set (RFC 7517). Skips keys that are not for signatures, and all but RSA of at
  // least 2,048 bits and P-256.
  static absl::StatusOr<KeySet> Parse(std::string_view json);
  size_t size() const { return keys_.size(); }

  // Returns the identity in the token. NotFound if the set lacks the token's key, so that a newer
  // set may help; otherwise Unauthenticated.
  absl::StatusOr<std::string> Verify(std::string_view token, const TokenDemands& demands,
                                     int64_t now_s) const;

  struct Key;

 private:
  absl::Status CheckSignature(std::string_view token) const;

  std::vector<std::shared_ptr<const Key>> keys_;
};

// Returns whether the text has the form of a signed token: three parts in base64url.
bool LooksLikeToken(std::string_view text);

}  // namespace steno::auth
