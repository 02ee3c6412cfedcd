#include "sql/types/openpgp/integrity.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace steno::sql::openpgp {
namespace {

using DigestState = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

const unsigned char* OctetsOf(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// Big-endian. Missing bytes leave `bytes` empty.
size_t TakeInteger(size_t size, std::string_view* bytes) {
  size_t value = 0;
  for (const unsigned char c : bytes->substr(0, size)) value = (value << 8) | c;
  bytes->remove_prefix(std::min(size, bytes->size()));
  return value;
}

// Returns the body of the first packet if it has that tag (4.2).
std::optional<std::string> TakePacket(size_t tag, std::string_view* message) {
  const size_t header = TakeInteger(1, message);
  const bool is_old = (header & ~size_t{3}) == (0x80 | (tag << 2)) && tag < 16;
  if (!is_old && header != (0xC0 | tag)) return std::nullopt;
  std::string body;
  for (bool is_partial = true; is_partial;) {
    size_t size = TakeInteger(is_old ? size_t{1} << (header & 3) : 1, message);
    is_partial = !is_old && size >= 224 && size < 255;
    if (is_partial) {
      size = size_t{1} << (size & 0x1F);
    } else if (!is_old && size >= 192) {
      size = size == 255 ? TakeInteger(4, message)
                         : ((size - 192) << 8) + TakeInteger(1, message) + 192;
    }
    if (size > message->size()) return std::nullopt;
    body.append(message->substr(0, size));
    message->remove_prefix(size);
  }
  return body;
}

// By the numbers of 9.2 and 9.4. Both return null for the others.
const EVP_CIPHER* FeedbackCipher(size_t number) {
  if (number == 2) return EVP_des_ede3_cfb64();
  if (number == 7) return EVP_aes_128_cfb128();
  if (number == 8) return EVP_aes_192_cfb128();
  return number == 9 ? EVP_aes_256_cfb128() : nullptr;
}
const EVP_MD* PasswordDigest(size_t number) {
  if (number == 1) return EVP_md5();
  if (number == 2) return EVP_sha1();
  if (number == 8) return EVP_sha256();
  return number == 10 ? EVP_sha512() : nullptr;
}

// Reads a string-to-key specifier (3.7.1), and returns the key; empty if that fails.
std::string TakeKey(std::string_view password, size_t key_bytes, std::string_view* packet) {
  constexpr size_t kIterated = 3;
  const size_t mode = TakeInteger(1, packet);
  const EVP_MD* const digest = PasswordDigest(TakeInteger(1, packet));
  std::string salted(packet->substr(0, mode == 0 ? 0 : 8));
  packet->remove_prefix(salted.size());
  salted.append(password);
  size_t total = salted.size();
  if (mode == kIterated) {
    const size_t coded = TakeInteger(1, packet);
    total = std::max(total, (16 + (coded & 15)) << ((coded >> 4) + 6));
  }
  const DigestState state(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  std::string key;
  for (std::string zeros; key.size() < key_bytes; zeros += '\0') {
    bool ok = state != nullptr && digest != nullptr && !salted.empty() &&
              EVP_DigestInit_ex(state.get(), digest, nullptr) == 1 &&
              EVP_DigestUpdate(state.get(), zeros.data(), zeros.size()) == 1;
    for (size_t done = 0; ok && done < total; done += salted.size()) {
      ok = EVP_DigestUpdate(state.get(), salted.data(), std::min(salted.size(), total - done)) == 1;
    }
    unsigned char part[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    if (!ok || EVP_DigestFinal_ex(state.get(), part, &size) != 1) return "";
    key.append(part, part + size);
  }
  return key.substr(0, key_bytes);
}

// With an initial vector of zeros. Returns an empty text if that fails.
std::string Deciphered(const EVP_CIPHER* cipher, std::string_view key, std::string_view bytes) {
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> state(EVP_CIPHER_CTX_new(),
                                                                              EVP_CIPHER_CTX_free);
  constexpr unsigned char kZeros[EVP_MAX_IV_LENGTH] = {};
  std::string plain(bytes.size(), '\0');
  int size = 0;
  const bool ok = state != nullptr && cipher != nullptr && bytes.size() <= INT32_MAX &&
                  std::ssize(key) == EVP_CIPHER_get_key_length(cipher) &&
                  EVP_DecryptInit_ex(state.get(), cipher, nullptr, OctetsOf(key), kZeros) == 1 &&
                  EVP_DecryptUpdate(state.get(), reinterpret_cast<unsigned char*>(plain.data()),
                                    &size, OctetsOf(bytes), static_cast<int>(bytes.size())) == 1;
  if (!ok) plain.clear();
  return plain;
}

// The content ends with a packet that has the SHA-1 of all before it (5.14).
bool EndsWithItsDigest(std::string_view content) {
  constexpr std::string_view kHeader = "\xD3\x14";
  constexpr size_t kDigestBytes = 20;
  if (content.size() < kDigestBytes) return false;
  const std::string_view covered = content.substr(0, content.size() - kDigestBytes);
  unsigned char digest[kDigestBytes];
  return covered.ends_with(kHeader) &&
         EVP_Digest(covered.data(), covered.size(), digest, nullptr, EVP_sha1(), nullptr) == 1 &&
         CRYPTO_memcmp(digest, content.data() + covered.size(), kDigestBytes) == 0;
}

}  // namespace

bool IsIntact(std::string_view message, std::string_view password) {
  constexpr size_t kPasswordTag = 3;
  constexpr size_t kProtectedDataTag = 18;
  const std::string first = TakePacket(kPasswordTag, &message).value_or("");
  const std::string second = TakePacket(kProtectedDataTag, &message).value_or("");
  std::string_view session = first;
  std::string_view data = second;
  if (TakeInteger(1, &session) != 4 || TakeInteger(1, &data) != 1) return false;  // the versions
  const EVP_CIPHER* cipher = FeedbackCipher(TakeInteger(1, &session));
  if (cipher == nullptr) return false;
  std::string key =
      TakeKey(password, static_cast<size_t>(EVP_CIPHER_get_key_length(cipher)), &session);
  // The password may protect another key, which follows the number of its cipher.
  if (!session.empty()) {
    const std::string numbered = Deciphered(cipher, key, session);
    std::string_view rest = numbered;
    cipher = FeedbackCipher(TakeInteger(1, &rest));
    key = rest;
  }
  return EndsWithItsDigest(Deciphered(cipher, key, data));
}

}  // namespace steno::sql::openpgp
