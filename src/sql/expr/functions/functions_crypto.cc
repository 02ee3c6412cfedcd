// Functions that PostgreSQL has in pgcrypto and uuid-ossp. What they compute is in
// sql/types/crypto_functions.h.
#include "sql/expr/function_lists.h"
#include "sql/expr/functions/random_tape.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/cipher.h"
#include "sql/types/crypto_functions.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

// The spaces of names of RFC 4122: they differ in one byte.
template <uint8_t kByte>
Datum Space(CallFrame&) {
  return Datum::FromUuid({{0x6b, 0xa7, 0xb8, kByte, 0x9d, 0xad, 0x11, 0xd1, 0x80, 0xb4, 0x00, 0xc0,
                           0x4f, 0xd4, 0x30, 0xc8}});
}
Datum Nil(CallFrame&) {
  return Datum::FromUuid({});
}

// A password may take seconds.
Datum CryptInTurn(CallFrame& f) {
  return GoesOn(f) ? Call<kernels::Crypt>(f) : Datum::Null();
}

template <bool kEncrypts>
Datum Cipher(CallFrame& f) {
  const SqlResult<std::string> result =
      RunCipher({.encrypts = kEncrypts,
                 .data = f.arg(0).as_string(),
                 .key = f.arg(1).as_string(),
                 .iv = f.size == 4 ? f.arg(2).as_string() : std::string_view(),
                 .method = f.arg(f.size - 1).as_string()});
  return result.has_value() ? Datum::String(*result) : f.Fail(result.error());
}

Datum FipsMode(CallFrame&) {
  return Datum::Bool(IsFipsMode());
}

}  // namespace

void AddCryptoFunctions(FunctionList* out) {
  const size_t first = out->size();
  constexpr Volatility kVolatile = Volatility::kVolatile;
  for (const TypeId data : {kText, kBytea}) {
    out->push_back(Fn("digest", {data, kText}, kBytea, Call<kernels::DigestBy>));
    out->push_back(Fn("hmac", {data, data, kText}, kBytea, Call<kernels::HmacBy>));
  }
  out->push_back(Fn("crypt", {kText, kText}, kText, CryptInTurn));
  out->push_back(
      Fn("gen_salt", {kText}, kText, RandomTape::Recorded<Call<kernels::GenSalt>>, kVolatile));
  out->push_back(Fn("gen_salt", {kText, kInt4}, kText,
                    RandomTape::Recorded<Call<kernels::GenSaltRounds>>, kVolatile));
  out->push_back(Fn("gen_random_bytes", {kInt4}, kBytea,
                    RandomTape::Recorded<Call<kernels::SecretBytes>>, kVolatile));
  out->push_back(Fn("uuid_generate_v3", {kUuid, kText}, kUuid, Call<kernels::UuidByMd5>));
  out->push_back(Fn("uuid_generate_v5", {kUuid, kText}, kUuid, Call<kernels::UuidBySha1>));
  out->push_back(Fn("uuid_nil", {}, kUuid, Nil));
  out->push_back(Fn("uuid_ns_dns", {}, kUuid, Space<0x10>));
  out->push_back(Fn("uuid_ns_url", {}, kUuid, Space<0x11>));
  out->push_back(Fn("uuid_ns_oid", {}, kUuid, Space<0x12>));
  out->push_back(Fn("uuid_ns_x500", {}, kUuid, Space<0x14>));
  for (const FunctionDef& def :
       {Fn("encrypt", {kBytea, kBytea, kText}, kBytea, Cipher<true>),
        Fn("decrypt", {kBytea, kBytea, kText}, kBytea, Cipher<false>),
        Fn("encrypt_iv", {kBytea, kBytea, kBytea, kText}, kBytea, Cipher<true>),
        Fn("decrypt_iv", {kBytea, kBytea, kBytea, kText}, kBytea, Cipher<false>),
        Fn("fips_mode", {}, kBool, FipsMode, kVolatile)}) {
    out->emplace_back(def).added_in = ClusterFormat::kBoundRoutines;
  }
  for (size_t i = first; i < out->size(); ++i) (*out)[i].of_extension = true;
}

}  // namespace steno::sql
