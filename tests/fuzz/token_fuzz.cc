// Any text as a SASL message, a key set, a token, and a token's header or claims. Nobody gets in
// without the private key; claims are signed here, so that the fuzzer reaches their checks.
#include <cjose/cjose.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "auth/rules/oauth_bearer.h"
#include "base/check.h"

namespace {

using steno::auth::KeySet;

KeySet KeySetOf(const cjose_jwk_t* key) {
  char* const json = cjose_jwk_to_json(key, /*priv=*/false, nullptr);
  const auto keys = KeySet::Parse(R"({"keys": [)" + std::string(json) + "]}");
  cjose_get_dealloc()(json);
  CHECK(keys.ok() && keys->size() == 1);
  return *keys;
}

std::string Sign(const cjose_jwk_t* key, const uint8_t* claims, size_t size) {
  cjose_header_t* const header = cjose_header_new(nullptr);
  CHECK(cjose_header_set(header, "alg", "ES256", nullptr));
  cjose_jws_t* const jws = cjose_jws_sign(key, header, claims, size, nullptr);
  const char* compact = "";
  if (jws != nullptr) cjose_jws_export(jws, &compact, nullptr);
  std::string token = compact;
  cjose_jws_release(jws);
  cjose_header_release(header);
  return token;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const cjose_jwk_t* const key = cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, nullptr);
  static const KeySet keys = KeySetOf(key);
  const steno::auth::TokenDemands demands{{"i"}, {"a"}, {"s"}};
  const std::string text(reinterpret_cast<const char*>(data), size);
  const auto bearer = steno::auth::ParseBearerMessage(text);
  CHECK(!keys.Verify(bearer.value_or(text), demands, 0).ok());

  const std::string claims = R"({"iss": "i", "aud": "a", "scope": "s", "sub": "ann", "exp": 1})";
  const std::string tail = "." + absl::WebSafeBase64Escape(claims) + "." + std::string(86, 'Q');
  CHECK(!keys.Verify(absl::WebSafeBase64Escape(text) + tail, demands, 0).ok());

  const std::string token = Sign(key, data, size);
  const auto identity = keys.Verify(token, demands, 0);
  CHECK(identity.ok() ? !identity->empty() : text != claims);
  if (const auto others = KeySet::Parse(text); others.ok()) {
    CHECK(!others->Verify(token, demands, 0).ok());
  }
  return 0;
}
