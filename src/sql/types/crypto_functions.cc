#include "sql/types/crypto_functions.h"

#include <crypt.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string>

#include "base/check.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"
#include "sql/types/values.h"

namespace steno::sql::kernels {
namespace {

SqlError Invalid(std::string message) {
  return errors::Make("22023", std::move(message));
}

SqlResult<const EVP_MD*> FindAlgorithm(const Datum& name) {
  std::string lower(name.as_string());
  std::ranges::transform(lower, lower.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  });
  constexpr std::string_view kKnown[] = {"md5", "sha1", "sha224", "sha256", "sha384", "sha512"};
  const bool known = std::ranges::find(kKnown, lower) != std::end(kKnown);
  const EVP_MD* const algorithm = known ? EVP_get_digestbyname(lower.c_str()) : nullptr;
  if (algorithm == nullptr) {
    return Invalid("Cannot use \"" + std::string(name.as_string()) + "\": No such hash algorithm");
  }
  return algorithm;
}

std::string Digest(const EVP_MD* algorithm, std::string_view bytes) {
  std::string digest(EVP_MAX_MD_SIZE, '\0');
  unsigned int size = 0;
  CHECK(EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()),
                   &size, algorithm, nullptr) == 1);
  digest.resize(size);
  return digest;
}

// Each round more takes twice the time, and nothing ends a hash that is under way: with 16 it takes
// seconds, with 31, which PostgreSQL allows, days.
constexpr int kBlowfishRoundsMax = 16;

// What the four algorithms begin with, and how many rounds they take.
struct Salt {
  std::string_view name;
  const char* prefix;
  int64_t rounds;  // where nobody says; 0: it cannot be said
  int64_t least;
  int64_t most;
};
constexpr Salt kSalts[] = {
    {"des", "", 0, 0, 0},
    {"md5", "$1$", 0, 0, 0},
    {"xdes", "_", 725, 1, 16777215},
    {"bf", "$2a$", 6, 4, kBlowfishRoundsMax},
};

// Whether a setting is one of theirs. Others that the library knows take as much memory and time as
// the setting says.
bool IsBounded(std::string_view setting) {
  if (!setting.starts_with('$') || setting.starts_with("$1$")) return true;
  if (!setting.starts_with("$2") || setting.size() < 7) return false;
  return (setting[4] - '0') * 10 + (setting[5] - '0') <= kBlowfishRoundsMax;  // $2a$06$
}

SqlResult<Datum> MakeSalt(const Datum& algorithm, int64_t rounds) {
  const auto salt = std::ranges::find(kSalts, algorithm.as_string(), &Salt::name);
  if (salt == std::end(kSalts)) return Invalid("gen_salt: Unknown salt algorithm");
  if (rounds == 0) rounds = salt->rounds;
  const bool fits = salt->rounds == 0 ? rounds == 0 : rounds >= salt->least && rounds <= salt->most;
  if (!fits) return Invalid("gen_salt: Incorrect number of rounds");
  std::array<char, 16> secret;
  CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(secret.data()), secret.size()) == 1);
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> text;
  const char* const made = crypt_gensalt_rn(salt->prefix, static_cast<unsigned long>(rounds),
                                            secret.data(), secret.size(), text.data(), text.size());
  if (made == nullptr) return Invalid("gen_salt: Unknown salt algorithm");
  return Datum::String(made);
}

// RFC 4122, 4.3.
Datum NameUuid(const EVP_MD* algorithm, uint8_t version, const Datum& space, const Datum& name) {
  const Uuid& within = space.as_uuid();
  std::string text(within.bytes.begin(), within.bytes.end());
  const std::string digest = Digest(algorithm, text.append(name.as_string()));
  Uuid uuid;
  std::copy_n(digest.begin(), uuid.bytes.size(), uuid.bytes.begin());
  uuid.bytes[6] = static_cast<uint8_t>((uuid.bytes[6] & 0x0F) | version << 4);
  uuid.bytes[8] = static_cast<uint8_t>((uuid.bytes[8] & 0x3F) | 0x80);
  return Datum::FromUuid(uuid);
}

}  // namespace

SqlResult<Datum> DigestBy(const Datum& data, const Datum& algorithm) {
  ASSIGN_OR_RETURN(const EVP_MD* const by, FindAlgorithm(algorithm));
  return Datum::String(Digest(by, data.as_string()));
}

SqlResult<Datum> HmacBy(const Datum& data, const Datum& key, const Datum& algorithm) {
  ASSIGN_OR_RETURN(const EVP_MD* const by, FindAlgorithm(algorithm));
  const std::string_view bytes = data.as_string();
  std::string code(EVP_MAX_MD_SIZE, '\0');
  unsigned int size = 0;
  CHECK(HMAC(by, key.as_string().data(), static_cast<int>(key.as_string().size()),
             reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
             reinterpret_cast<unsigned char*>(code.data()), &size) != nullptr);
  code.resize(size);
  return Datum::String(code);
}

SqlResult<Datum> Crypt(const Datum& password, const Datum& setting) {
  const std::string phrase(password.as_string());
  const std::string by(setting.as_string());
  if (!IsBounded(by)) return Invalid("invalid salt");
  const auto data = std::make_unique<crypt_data>();
  const char* const hash = crypt_r(phrase.c_str(), by.c_str(), data.get());
  // What cannot be is said to begin with *.
  if (hash == nullptr || *hash == '*') return Invalid("invalid salt");
  return Datum::String(hash);
}

SqlResult<Datum> GenSalt(const Datum& algorithm) {
  return MakeSalt(algorithm, 0);
}

SqlResult<Datum> GenSaltRounds(const Datum& algorithm, const Datum& rounds) {
  return MakeSalt(algorithm, rounds.as_int());
}

SqlResult<Datum> SecretBytes(const Datum& count) {
  constexpr int64_t kMost = 1024;
  if (count.as_int() < 1 || count.as_int() > kMost) {
    return errors::Make("39000", "Length not in range");
  }
  std::string bytes(static_cast<size_t>(count.as_int()), '\0');
  CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()),
                   static_cast<int>(bytes.size())) == 1);
  return Datum::String(bytes);
}

SqlResult<Datum> UuidByMd5(const Datum& space, const Datum& name) {
  return NameUuid(EVP_md5(), 3, space, name);
}

SqlResult<Datum> UuidBySha1(const Datum& space, const Datum& name) {
  return NameUuid(EVP_sha1(), 5, space, name);
}

}  // namespace steno::sql::kernels
