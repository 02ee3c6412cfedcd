// What the catalog keeps of a password: enough to check one, and not to log in with (RFC 5802). Its
// text is PostgreSQL's, so that what \password sends and pg_dumpall writes is understood:
//
//   SCRAM-SHA-256$<iterations>:<salt>$<stored key>:<server key>       salt and keys in base64
//
// Verifiers are secrets all the same: they are neither logged nor shown to others than superusers.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace steno::auth {

inline constexpr int kIterations = 4096;
inline constexpr size_t kSaltBytes = 16;
inline constexpr size_t kKeyBytes = 32;

struct Verifier {
  int iterations = kIterations;
  std::string salt;
  std::string stored_key;  // of kKeyBytes, as the next
  std::string server_key;

  std::string ToText() const;
  friend bool operator==(const Verifier&, const Verifier&) = default;
};

// nullopt: the text is no verifier, and so may be a password.
std::optional<Verifier> ParseVerifier(std::string_view text);
// REQUIRES: the salt is not empty.
Verifier MakeVerifier(std::string_view password, std::string salt, int iterations = kIterations);
// Whether the text is empty, or a verifier of the empty password that is cheap to check.
bool IsEmptyPassword(std::string_view text);
// With a new salt: the text.
std::string VerifierFor(std::string_view password);

// The password as both sides reckon with it (RFC 4013, SASLprep): one that was typed on another
// keyboard is the same. What cannot be prepared stays as it is, as in PostgreSQL.
std::string Prepare(std::string_view password);

// For salts, nonces and secrets.
std::string RandomBytes(size_t count);
// One that people can copy by hand: 7kq2-mxw9-ht4d-zc6r, of 80 random bits.
std::string RandomPassword();

std::string HmacSha256(std::string_view key, std::string_view message);
std::string Sha256(std::string_view message);
// In a time that does not tell where they differ.
bool SameSecret(std::string_view a, std::string_view b);

}  // namespace steno::auth
