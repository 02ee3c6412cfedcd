#include "auth/verifier.h"

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "base/check.h"

namespace steno::auth {
namespace {

constexpr std::string_view kScheme = "SCRAM-SHA-256$";
// Without letters and digits that look alike.
constexpr std::string_view kPasswordLetters = "23456789abcdefghijkmnpqrstuvwxyz";
static_assert(kPasswordLetters.size() == 32);

const unsigned char* Bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}
unsigned char* Bytes(std::string* text) {
  return reinterpret_cast<unsigned char*>(text->data());
}

// Takes what stands before `end` off the front of *text.
std::optional<std::string> TakeUntil(std::string_view* text, char end) {
  const size_t at = text->find(end);
  if (at == std::string_view::npos) return std::nullopt;
  std::string taken(text->substr(0, at));
  text->remove_prefix(at + 1);
  return taken;
}

}  // namespace

std::string HmacSha256(std::string_view key, std::string_view message) {
  std::string out(kKeyBytes, '\0');
  unsigned int size = 0;
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), Bytes(message), message.size(),
             Bytes(&out), &size) != nullptr);
  return out;
}

std::string Sha256(std::string_view message) {
  std::string out(kKeyBytes, '\0');
  CHECK(EVP_Digest(message.data(), message.size(), Bytes(&out), nullptr, EVP_sha256(), nullptr) ==
        1);
  return out;
}

bool SameSecret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::string RandomBytes(size_t count) {
  std::string out(count, '\0');
  CHECK(RAND_bytes(Bytes(&out), static_cast<int>(count)) == 1);
  return out;
}

std::string RandomPassword() {
  std::string password;
  for (const char byte : RandomBytes(16)) {
    if (password.size() % 5 == 4) password += '-';
    password += kPasswordLetters[static_cast<unsigned char>(byte) % kPasswordLetters.size()];
  }
  return password;
}

std::string Verifier::ToText() const {
  return fmt::format("{}{}:{}${}:{}", kScheme, iterations, absl::Base64Escape(salt),
                     absl::Base64Escape(stored_key), absl::Base64Escape(server_key));
}

std::optional<Verifier> ParseVerifier(std::string_view text) {
  if (!text.starts_with(kScheme)) return std::nullopt;
  text.remove_prefix(kScheme.size());
  const auto iterations = TakeUntil(&text, ':');
  const auto salt = iterations.has_value() ? TakeUntil(&text, '$') : std::nullopt;
  const auto stored_key = salt.has_value() ? TakeUntil(&text, ':') : std::nullopt;
  if (!stored_key.has_value()) return std::nullopt;
  Verifier out;
  const bool valid = absl::SimpleAtoi(*iterations, &out.iterations) && out.iterations > 0 &&
                     absl::Base64Unescape(*salt, &out.salt) && !out.salt.empty() &&
                     absl::Base64Unescape(*stored_key, &out.stored_key) &&
                     absl::Base64Unescape(std::string(text), &out.server_key) &&
                     out.stored_key.size() == kKeyBytes && out.server_key.size() == kKeyBytes;
  if (!valid) return std::nullopt;
  return out;
}

Verifier MakeVerifier(std::string_view password, std::string salt, int iterations) {
  const std::string prepared = Prepare(password);
  std::string salted(kKeyBytes, '\0');
  CHECK(PKCS5_PBKDF2_HMAC(prepared.data(), static_cast<int>(prepared.size()), Bytes(salt),
                          static_cast<int>(salt.size()), iterations, EVP_sha256(),
                          static_cast<int>(salted.size()), Bytes(&salted)) == 1);
  Verifier out;
  out.iterations = iterations;
  out.salt = std::move(salt);
  out.stored_key = Sha256(HmacSha256(salted, "Client Key"));
  out.server_key = HmacSha256(salted, "Server Key");
  return out;
}

bool IsEmptyPassword(std::string_view text) {
  // Any role can choose the iterations, and the computation cannot be cancelled.
  constexpr int kCheckedIterationsMax = 100'000;
  const std::optional<Verifier> given = ParseVerifier(text);
  if (!given.has_value() || given->iterations > kCheckedIterationsMax) return text.empty();
  return MakeVerifier("", given->salt, given->iterations).stored_key == given->stored_key;
}

std::string VerifierFor(std::string_view password) {
  return MakeVerifier(password, RandomBytes(kSaltBytes)).ToText();
}

}  // namespace steno::auth
