#include "backup/encryption.h"

#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/rand.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <fstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "backup/manifest.h"
#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

// It begins like a manifest, so that earlier releases report a later one, and not damage.
constexpr std::string_view kSealedMagic = "steno backup encrypted 1\n";
constexpr size_t kKeyBytes = 32;
constexpr size_t kKeyIdBytes = 16;
constexpr size_t kSaltBytes = 32;
constexpr size_t kNonceBytes = 12;
constexpr size_t kTagBytes = 16;
constexpr size_t kHeaderBytes = kSealedMagic.size() + kKeyIdBytes + kSaltBytes + sizeof(uint64_t);

using CipherPtr = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

const unsigned char* Unsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

unsigned char* Writable(std::string* bytes, size_t at = 0) {
  return reinterpret_cast<unsigned char*>(bytes->data() + at);
}

int LengthOf(std::string_view bytes) {
  return static_cast<int>(bytes.size());
}

absl::Status CryptoFailed(std::string_view what) {
  return absl::InternalError(fmt::format("OpenSSL failed to {}", what));
}

absl::StatusOr<std::string> Derive(const EncryptionKey& key, std::string_view salt,
                                   std::string_view purpose, size_t bytes) {
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> owner(
      EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr), &EVP_PKEY_CTX_free);
  EVP_PKEY_CTX* const kdf = owner.get();
  std::string derived(bytes, '\0');
  const bool done = kdf != nullptr && EVP_PKEY_derive_init(kdf) == 1 &&
                    EVP_PKEY_CTX_set_hkdf_md(kdf, EVP_sha256()) == 1 &&
                    EVP_PKEY_CTX_set1_hkdf_salt(kdf, Unsigned(salt), LengthOf(salt)) == 1 &&
                    EVP_PKEY_CTX_set1_hkdf_key(kdf, Unsigned(key.bytes), kKeyBytes) == 1 &&
                    EVP_PKEY_CTX_add1_hkdf_info(kdf, Unsigned(purpose), LengthOf(purpose)) == 1 &&
                    EVP_PKEY_derive(kdf, Writable(&derived), &bytes) == 1;
  if (!done) return CryptoFailed("derive a key");
  return derived;
}

std::string HeaderOf(std::string_view key_id, std::string_view salt) {
  const std::string fields = fmt::format("{}{}{}", kSealedMagic, key_id, salt);
  ByteWriter header;
  header.Bytes(fields);
  header.U64(Checksum(fields));
  return header.Take();
}

std::string_view KeyIdIn(std::string_view header) {
  return header.substr(kSealedMagic.size(), kKeyIdBytes);
}

std::string_view SaltIn(std::string_view header) {
  return header.substr(kSealedMagic.size() + kKeyIdBytes, kSaltBytes);
}

// Returns a cipher that has authenticated the header and the name.
absl::StatusOr<CipherPtr> StartCipher(const EncryptionKey& key, std::string_view header,
                                      std::string_view name, bool encrypts) {
  ASSIGN_OR_RETURN(const std::string secret,
                   Derive(key, SaltIn(header), "steno backup object", kKeyBytes + kNonceBytes));
  const std::string bound = fmt::format("{}{}", header, name);
  CipherPtr cipher(EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
  int size = 0;
  const bool started =
      cipher != nullptr &&
      EVP_CipherInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, Unsigned(secret),
                        Unsigned(secret) + kKeyBytes, encrypts ? 1 : 0) == 1 &&
      EVP_CipherUpdate(cipher.get(), nullptr, &size, Unsigned(bound), LengthOf(bound)) == 1;
  if (!started) return CryptoFailed("start AES-256-GCM");
  return cipher;
}

// Returns false if OpenSSL fails, or when decrypting if the tag does not match.
bool RunCipher(EVP_CIPHER_CTX* cipher, std::string_view in, unsigned char* out) {
  int size = 0;
  return in.size() <= INT_MAX &&
         EVP_CipherUpdate(cipher, out, &size, Unsigned(in), LengthOf(in)) == 1 &&
         EVP_CipherFinal_ex(cipher, out + size, &size) == 1;
}

absl::StatusOr<std::string> Seal(const EncryptionKey& key, std::string_view name,
                                 std::string_view plain) {
  std::string salt(kSaltBytes, '\0');
  if (RAND_bytes(Writable(&salt), kSaltBytes) != 1) return CryptoFailed("make a salt");
  ASSIGN_OR_RETURN(const std::string key_id, IdOfKey(key));
  std::string sealed = HeaderOf(key_id, salt);
  ASSIGN_OR_RETURN(const CipherPtr cipher, StartCipher(key, sealed, name, /*encrypts=*/true));
  sealed.resize(kHeaderBytes + plain.size() + kTagBytes);
  const bool done = RunCipher(cipher.get(), plain, Writable(&sealed, kHeaderBytes)) &&
                    EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_GET_TAG, kTagBytes,
                                        Writable(&sealed, kHeaderBytes + plain.size())) == 1;
  if (!done) return CryptoFailed("encrypt");
  return sealed;
}

absl::StatusOr<std::string> Unseal(const EncryptionKey& key, std::string_view name,
                                   std::string_view sealed) {
  if (const auto manifest = Manifest::Decode(sealed); manifest.ok()) {
    return absl::PermissionDeniedError(
        "it is not encrypted, but a key was given; encrypted backups need a place of their own");
  }
  absl::Status changed = absl::DataLossError(
      "it fails authentication: it was changed, truncated, or replaced by another file");
  if (sealed.size() < kHeaderBytes + kTagBytes) return changed;
  const std::string_view header = sealed.substr(0, kHeaderBytes);
  if (header != HeaderOf(KeyIdIn(header), SaltIn(header))) return changed;
  ASSIGN_OR_RETURN(const std::string key_id, IdOfKey(key));
  if (KeyIdIn(header) != key_id) {
    return absl::PermissionDeniedError("wrong key: it was encrypted with another one");
  }
  ASSIGN_OR_RETURN(const CipherPtr cipher, StartCipher(key, header, name, /*encrypts=*/false));
  std::string tag(sealed.substr(sealed.size() - kTagBytes));
  std::string plain(sealed.size() - kHeaderBytes - kTagBytes, '\0');
  if (EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_SET_TAG, kTagBytes, tag.data()) != 1) {
    return CryptoFailed("take a tag");
  }
  if (!RunCipher(cipher.get(), sealed.substr(kHeaderBytes, plain.size()), Writable(&plain))) {
    return changed;
  }
  return plain;
}

class KeyedPlace final : public Place {
 public:
  KeyedPlace(std::unique_ptr<Place> place, std::optional<EncryptionKey> key)
      : place_(std::move(place)), key_(std::move(key)) {}

  absl::Status Write(const std::string& name, std::string_view bytes) override {
    return Put(&Place::Write, name, bytes);
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    return Put(&Place::Create, name, bytes);
  }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    ASSIGN_OR_RETURN(std::string stored, place_->Read(name));
    if (!key_.has_value() && !stored.starts_with(kSealedMagic)) return stored;
    absl::StatusOr<std::string> plain =
        key_.has_value()
            ? Unseal(*key_, name, stored)
            : absl::PermissionDeniedError("it is encrypted; pass --encryption-key-file");
    if (plain.ok()) return plain;
    return absl::Status(plain.status().code(), name + ": " + std::string(plain.status().message()));
  }
  absl::StatusOr<std::vector<std::string>> ListBetween(const std::string& after,
                                                       const std::string& before) override {
    return place_->ListBetween(after, before);
  }
  absl::Status Remove(const std::string& name) override { return place_->Remove(name); }

 private:
  absl::Status Put(absl::Status (Place::*put)(const std::string&, std::string_view),
                   const std::string& name, std::string_view bytes) {
    if (!key_.has_value()) return (*place_.*put)(name, bytes);
    ASSIGN_OR_RETURN(const std::string sealed, Seal(*key_, name, bytes));
    return (*place_.*put)(name, sealed);
  }

  const std::unique_ptr<Place> place_;
  const std::optional<EncryptionKey> key_;
};

}  // namespace

absl::StatusOr<std::string> IdOfKey(const EncryptionKey& key) {
  return Derive(key, std::string(kSaltBytes, '\0'), "steno backup key id", kKeyIdBytes);
}

absl::StatusOr<EncryptionKey> ReadKeyFile(const std::string& path) {
  std::ifstream file(path);
  std::string digits(4 * kKeyBytes, '\0');  // more than a key, to notice a longer file
  if (file.is_open()) file.read(digits.data(), static_cast<std::streamsize>(digits.size()));
  if (!file.is_open() || file.bad()) {
    return absl::InvalidArgumentError(fmt::format("{}: {}", path, std::strerror(errno)));
  }
  digits.resize(static_cast<size_t>(file.gcount()));
  absl::StripAsciiWhitespace(&digits);
  if (digits.size() != 2 * kKeyBytes || !std::ranges::all_of(digits, &absl::ascii_isxdigit)) {
    return absl::InvalidArgumentError(
        path + ": a key file holds 64 hexadecimal digits, as `openssl rand -hex 32` prints them");
  }
  return EncryptionKey{absl::HexStringToBytes(digits)};
}

std::unique_ptr<Place> WithKey(std::unique_ptr<Place> place, std::optional<EncryptionKey> key) {
  return std::make_unique<KeyedPlace>(std::move(place), std::move(key));
}

}  // namespace steno::backup
