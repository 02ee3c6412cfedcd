#include "auth/rules/token.h"

#include <cjose/cjose.h>
#include <fmt/format.h>
#include <openssl/err.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "auth/rules/json_value.h"
#include "base/status_macros.h"

namespace steno::auth {

struct KeySet::Key {
  struct Release {
    void operator()(cjose_jwk_t* key) const { cjose_jwk_release(key); }
  };

  std::string id;
  std::vector<std::string> algorithms;
  size_t signature_bytes = 0;
  std::unique_ptr<cjose_jwk_t, Release> jwk;
};

namespace {

constexpr size_t kKeysMax = 100;
constexpr size_t kRsaBytesMin = 256;
constexpr size_t kRsaBytesMax = 1024;
constexpr size_t kP256SignatureBytes = 64;
// The issuer's clock may be ahead, and a token is used as soon as it is issued.
constexpr double kNotBeforeLeewayS = 60;

// Returns "" if the text is not base64url.
std::string DecodeBase64Url(std::string_view text) {
  std::string bytes;
  return absl::WebSafeBase64Unescape(std::string(text), &bytes) ? bytes : "";
}

// The parts of a token that LooksLikeToken.
std::string DecodePart(std::string_view token, int part) {
  for (; part > 0; --part) token.remove_prefix(token.find('.') + 1);
  return DecodeBase64Url(token.substr(0, token.find('.')));
}

// Returns the strings of a member that is a string or an array.
std::vector<std::string> StringsOf(const json_t* object, const char* name) {
  if (const auto text = StringMember(object, name)) return {std::string(*text)};
  std::vector<std::string> strings;
  const json_t* const array = json_object_get(object, name);
  for (size_t i = 0; i < json_array_size(array); ++i) {
    if (const char* text = json_string_value(json_array_get(array, i))) strings.emplace_back(text);
  }
  return strings;
}

bool Lists(const std::vector<std::string>& list, std::string_view item) {
  return std::ranges::find(list, item) != list.end();
}

// cjose gets only the named members, so it sees no private or symmetric key.
cjose_jwk_t* ImportMembers(const json_t* entry, std::initializer_list<const char*> names) {
  const JsonPtr copy(json_object());
  for (const char* const name : names) {
    if (StringMember(entry, name).value_or("").empty()) return nullptr;
    json_object_set(copy.get(), name, json_object_get(entry, name));
  }
  cjose_err error = {};
  cjose_jwk_t* const key = cjose_jwk_import_json(copy.get(), &error);
  ERR_clear_error();
  return key;
}

// Returns null if the key is of no use.
std::shared_ptr<const KeySet::Key> ImportKey(const json_t* entry) {
  if (HasMember(entry, "use") && StringMember(entry, "use") != "sig") return nullptr;
  if (HasMember(entry, "key_ops") && !Lists(StringsOf(entry, "key_ops"), "verify")) return nullptr;
  auto key = std::make_shared<KeySet::Key>();
  key->id = StringMember(entry, "kid").value_or("");
  if (StringMember(entry, "kty") == "RSA") {
    const std::string modulus = DecodeBase64Url(StringMember(entry, "n").value_or(""));
    const size_t bytes = modulus.size() - std::min(modulus.find_first_not_of('\0'), modulus.size());
    if (bytes < kRsaBytesMin || bytes > kRsaBytesMax) return nullptr;
    key->algorithms = {"RS256", "PS256"};
    key->signature_bytes = bytes;
    key->jwk.reset(ImportMembers(entry, {"kty", "n", "e"}));
  } else if (StringMember(entry, "kty") == "EC" && StringMember(entry, "crv") == "P-256") {
    key->algorithms = {"ES256"};
    key->signature_bytes = kP256SignatureBytes;
    key->jwk.reset(ImportMembers(entry, {"kty", "crv", "x", "y"}));
  }
  if (HasMember(entry, "alg")) {
    std::erase_if(key->algorithms,
                  [entry](const std::string& name) { return StringMember(entry, "alg") != name; });
  }
  return key->jwk == nullptr || key->algorithms.empty() ? nullptr : key;
}

bool IsSignedBy(std::string_view token, const KeySet::Key& key) {
  if (DecodePart(token, 2).size() != key.signature_bytes) return false;
  cjose_err error = {};
  const std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)> jws(
      cjose_jws_import(token.data(), token.size(), &error), cjose_jws_release);
  const bool is_valid = jws != nullptr && cjose_jws_verify(jws.get(), key.jwk.get(), &error);
  // TLS connections that this thread serves would take OpenSSL's errors for their own.
  ERR_clear_error();
  return is_valid;
}

// An issuer signs other tokens with the same key, such as those that announce a logout.
bool HasLoginType(const json_t* header) {
  if (!HasMember(header, "typ")) return true;
  constexpr std::string_view kPrefix = "application/";
  std::string type(StringMember(header, "typ").value_or(""));
  absl::AsciiStrToLower(&type);
  if (type.starts_with(kPrefix)) type.erase(0, kPrefix.size());
  return type == "jwt" || type == "at+jwt" || type == "jose";
}

absl::Status CheckTimes(const json_t* claims, int64_t now_s) {
  const auto now = static_cast<double>(now_s);
  const json_t* const expires = json_object_get(claims, "exp");
  if (!json_is_number(expires)) return absl::UnauthenticatedError("the token has no expiry time");
  if (json_number_value(expires) <= now) return absl::UnauthenticatedError("the token has expired");
  const json_t* const begins = json_object_get(claims, "nbf");
  if (begins != nullptr &&
      (!json_is_number(begins) || json_number_value(begins) > now + kNotBeforeLeewayS)) {
    return absl::UnauthenticatedError("the token is not valid yet");
  }
  return absl::OkStatus();
}

absl::Status CheckScopes(const json_t* claims, const std::vector<std::string>& demanded) {
  std::vector<std::string> granted;
  const bool has_scope = HasMember(claims, "scope");
  for (const std::string& list : StringsOf(claims, has_scope ? "scope" : "scp")) {
    for (const absl::string_view scope : absl::StrSplit(list, ' ')) granted.emplace_back(scope);
  }
  for (const std::string& scope : demanded) {
    // Entra ID takes api://APP/sql in a request, and puts the application into `aud` and only the
    // name into `scp`.
    const bool may_be_short = !has_scope && scope.find("://") != std::string::npos;
    if (Lists(granted, scope) ||
        (may_be_short && Lists(granted, scope.substr(scope.rfind('/') + 1)))) {
      continue;
    }
    return absl::UnauthenticatedError(fmt::format("the token lacks the scope {}", scope));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> CheckClaims(const json_t* claims, const TokenDemands& demands,
                                        int64_t now_s) {
  if (!Lists(demands.issuers, StringMember(claims, "iss").value_or(""))) {
    return absl::UnauthenticatedError("the token has another issuer");
  }
  // Logout tokens and other security events have it, and often no type of their own.
  if (HasMember(claims, "events")) return absl::UnauthenticatedError("the token is not for logins");
  // Cognito's access tokens name only their client.
  const bool names_client =
      !HasMember(claims, "aud") && StringMember(claims, "token_use") == "access";
  const std::vector<std::string> audiences = StringsOf(claims, names_client ? "client_id" : "aud");
  if (std::ranges::find_first_of(audiences, demands.audiences) == audiences.end()) {
    return absl::UnauthenticatedError("the token has another audience");
  }
  RETURN_IF_ERROR(CheckTimes(claims, now_s));
  RETURN_IF_ERROR(CheckScopes(claims, demands.scopes));
  if (HasMember(claims, "cnf")) {
    return absl::UnauthenticatedError("the token is bound to a key, which is not supported");
  }
  const std::string& claim = demands.identity_claim;
  const std::string_view identity = StringMember(claims, claim.c_str()).value_or("");
  if (identity.empty()) {
    return absl::UnauthenticatedError(fmt::format("the token has no claim {}", claim));
  }
  const json_t* const verified = json_object_get(claims, "email_verified");
  if (claim == "email" && verified != nullptr && !json_is_true(verified)) {
    return absl::UnauthenticatedError("the token's email address is not verified");
  }
  return std::string(identity);
}

}  // namespace

bool LooksLikeToken(std::string_view text) {
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '_' || c == '.';
  };
  return text.size() <= kTokenBytesMax && std::ranges::count(text, '.') == 2 &&
         std::ranges::all_of(text, is_allowed);
}

absl::StatusOr<KeySet> KeySet::Parse(std::string_view json) {
  const JsonPtr set = ParseJsonObject(json);
  const json_t* const entries = json_object_get(set.get(), "keys");
  if (!json_is_array(entries)) return absl::InvalidArgumentError("not a JSON Web Key Set");
  if (json_array_size(entries) > kKeysMax) {
    return absl::InvalidArgumentError(fmt::format("more than {} keys", kKeysMax));
  }
  KeySet keys;
  for (size_t i = 0; i < json_array_size(entries); ++i) {
    if (auto key = ImportKey(json_array_get(entries, i))) keys.keys_.push_back(std::move(key));
  }
  return keys;
}

// Keys and URLs in the header (jwk, jku, x5c, x5u) are never used.
absl::Status KeySet::CheckSignature(std::string_view token) const {
  const JsonPtr header = LooksLikeToken(token) ? ParseJsonObject(DecodePart(token, 0)) : nullptr;
  if (header == nullptr) return absl::UnauthenticatedError("the token is not a signed JWT");
  // cjose would follow any algorithm that the header names.
  const std::string_view algorithm = StringMember(header.get(), "alg").value_or("");
  if (algorithm != "RS256" && algorithm != "PS256" && algorithm != "ES256") {
    return absl::UnauthenticatedError("the token's algorithm is not RS256, PS256 or ES256");
  }
  if (HasMember(header.get(), "crit")) {
    return absl::UnauthenticatedError("the token has a critical extension");
  }
  if (!HasLoginType(header.get())) return absl::UnauthenticatedError("the token is not for logins");
  const bool names_key = HasMember(header.get(), "kid");
  bool has_key = false;
  for (const auto& key : keys_) {
    if (names_key && StringMember(header.get(), "kid") != key->id) continue;
    has_key = true;
    if (Lists(key->algorithms, algorithm) && IsSignedBy(token, *key)) return absl::OkStatus();
  }
  if (names_key && has_key) return absl::UnauthenticatedError("the token's signature is wrong");
  return absl::NotFoundError("the token is signed with an unknown key");
}

absl::StatusOr<std::string> KeySet::Verify(std::string_view token, const TokenDemands& demands,
                                           int64_t now_s) const {
  RETURN_IF_ERROR(CheckSignature(token));
  const JsonPtr claims = ParseJsonObject(DecodePart(token, 1));
  if (claims == nullptr) return absl::UnauthenticatedError("the token's claims are malformed");
  return CheckClaims(claims.get(), demands, now_s);
}

}  // namespace steno::auth
