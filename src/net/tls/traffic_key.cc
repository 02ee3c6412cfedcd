#include "net/tls/traffic_key.h"

#include <nettle/hkdf.h>
#include <nettle/memops.h>
#include <nettle/nettle-meta.h>

#include <algorithm>
#include <cstring>

namespace steno::tls {

struct Suite {
  uint16_t number;
  const nettle_aead* cipher;
  const nettle_mac* mac;  // its keys and its digests are as long as the secrets
};

namespace {

constexpr std::array<Suite, 3> kSuites = {{{0x1301, &nettle_gcm_aes128, &nettle_hmac_sha256},
                                           {0x1302, &nettle_gcm_aes256, &nettle_hmac_sha384},
                                           {0x1303, &nettle_chacha_poly1305, &nettle_hmac_sha256}}};
constexpr size_t kBlockBytes = 16;

std::vector<std::max_align_t> StateOf(size_t bytes) {
  return std::vector<std::max_align_t>(bytes / sizeof(std::max_align_t) + 1);
}

template <typename Container>
void Wipe(Container* secret) {
  explicit_bzero(secret->data(), std::span(*secret).size_bytes());
}

}  // namespace

std::unique_ptr<TrafficKey> TrafficKey::Make(uint16_t suite, std::string_view secret,
                                             bool encrypts) {
  const auto* const known = std::ranges::find(kSuites, suite, &Suite::number);
  if (known == kSuites.end() || secret.size() != known->mac->key_size) return nullptr;
  return std::unique_ptr<TrafficKey>(new TrafficKey(known, secret, encrypts));
}

TrafficKey::TrafficKey(const Suite* suite, std::string_view secret, bool encrypts)
    : suite_(*suite), encrypts_(encrypts), cipher_(StateOf(suite->cipher->context_size)) {
  std::ranges::copy(secret, secret_.begin());
  UseSecret();
}

TrafficKey::~TrafficKey() {
  Wipe(&secret_);
  Wipe(&cipher_);
}

// HKDF-Expand-Label of the secret, without a context.
void TrafficKey::Expand(std::string_view label, std::span<uint8_t> out) const {
  constexpr std::string_view kPrefix = "tls13 ";
  std::string info = {0, static_cast<char>(out.size()),
                      static_cast<char>(kPrefix.size() + label.size())};
  info.append(kPrefix).append(label).push_back(0);
  const nettle_mac& mac = *suite_.mac;
  std::vector<std::max_align_t> state = StateOf(mac.context_size);
  mac.set_key(state.data(), secret_.data());
  hkdf_expand(state.data(), mac.update, mac.digest, mac.digest_size, info.size(),
              reinterpret_cast<const uint8_t*>(info.data()), out.size(), out.data());
  Wipe(&state);
}

void TrafficKey::UseSecret() {
  const nettle_aead& cipher = *suite_.cipher;
  number_ = blocks_ = 0;
  Secret key;
  Expand("key", {key.data(), cipher.key_size});
  Expand("iv", iv_);
  (encrypts_ ? cipher.set_encrypt_key : cipher.set_decrypt_key)(cipher_.data(), key.data());
  Wipe(&key);
}

void TrafficKey::Next() {
  Expand("traffic upd", {secret_.data(), suite_.mac->key_size});
  UseSecret();
}

// The head is covered by the tag, though not encrypted.
void TrafficKey::Begin(const uint8_t* head) {
  std::array<uint8_t, kNonceBytes> nonce = iv_;
  for (size_t i = 0; i < sizeof number_; ++i) nonce[kNonceBytes - 1 - i] ^= number_ >> (8 * i);
  ++number_;
  suite_.cipher->set_nonce(cipher_.data(), nonce.data());
  suite_.cipher->update(cipher_.data(), kHeadBytes, head);
}

void TrafficKey::Seal(uint8_t kind, std::string_view content, std::string* out) {
  const size_t begin = out->size();
  const size_t bytes = content.size() + 1;
  const size_t sealed = bytes + kTagBytes;
  const char head[kHeadBytes] = {kApplicationData, 3, 3, static_cast<char>(sealed >> 8),
                                 static_cast<char>(sealed)};
  out->append(head, kHeadBytes).append(content).append(1 + kTagBytes, static_cast<char>(kind));
  uint8_t* const body = reinterpret_cast<uint8_t*>(out->data()) + begin + kHeadBytes;
  Begin(body - kHeadBytes);
  suite_.cipher->encrypt(cipher_.data(), bytes, body, body);
  suite_.cipher->digest(cipher_.data(), kTagBytes, body + bytes);
  blocks_ += sealed / kBlockBytes + 1;
}

bool TrafficKey::Open(std::span<char> record) {
  if (record.size() <= kHeadBytes + kTagBytes) return false;
  const size_t bytes = record.size() - kHeadBytes - kTagBytes;
  uint8_t* const body = reinterpret_cast<uint8_t*>(record.data()) + kHeadBytes;
  Begin(body - kHeadBytes);
  suite_.cipher->decrypt(cipher_.data(), bytes, body, body);
  std::array<uint8_t, kTagBytes> tag;
  suite_.cipher->digest(cipher_.data(), kTagBytes, tag.data());
  return memeql_sec(tag.data(), body + bytes, kTagBytes) != 0;
}

}  // namespace steno::tls
