#include "sql/types/cipher.h"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr size_t kAesBlockBytes = 16;

struct CipherMethod {
  std::string mode;
  bool pads = true;
};

SqlResult<CipherMethod> ParseCipherMethod(std::string_view written) {
  const std::string text = AsciiLower(written);
  const std::string cipher = text.substr(0, text.find('/'));
  const std::string padding = text.substr(cipher.size());
  const std::string name = cipher.substr(0, cipher.find('-'));
  const std::string mode = name == cipher ? "cbc" : cipher.substr(name.size() + 1);
  constexpr std::string_view kLegacy[] = {"bf", "blowfish", "des", "3des", "des3", "cast5"};
  if (std::ranges::count(kLegacy, name) > 0) {
    return errors::FeatureNotSupported("the cipher " + name + " is not supported")
        .WithHint("Use aes.");
  }
  const bool is_known = (name == "aes" || name == "rijndael") &&
                        (mode == "cbc" || mode == "ecb" || mode == "cfb") &&
                        (padding.empty() || padding == "/pad:pkcs" || padding == "/pad:none");
  if (is_known) return CipherMethod{mode, padding != "/pad:none"};
  return errors::InvalidParameterValue("Cannot use \"" + std::string(written) +
                                       "\": No such cipher algorithm");
}

}  // namespace

SqlResult<std::string> RunCipher(const CipherCall& call) {
  ASSIGN_OR_RETURN(const CipherMethod method, ParseCipherMethod(call.method));
  // As in pgcrypto, both are cut or filled with zeros to a size that AES takes.
  std::string key(call.key);
  key.resize(std::clamp<size_t>((key.size() + 7) / 8 * 8, 16, 32));
  std::string iv(call.iv);
  iv.resize(kAesBlockBytes);
  const std::string name = "aes-" + std::to_string(key.size() * 8) + "-" + method.mode;
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context(
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
  };
  std::string result(call.data.size() + kAesBlockBytes, '\0');
  auto* const out = reinterpret_cast<unsigned char*>(result.data());
  int size = 0;
  int rest = 0;
  const bool done = context != nullptr &&
                    EVP_CipherInit_ex(context.get(), EVP_get_cipherbyname(name.c_str()), nullptr,
                                      bytes(key), bytes(iv), call.encrypts ? 1 : 0) == 1 &&
                    EVP_CIPHER_CTX_set_padding(context.get(), method.pads ? 1 : 0) == 1 &&
                    EVP_CipherUpdate(context.get(), out, &size, bytes(call.data),
                                     static_cast<int>(call.data.size())) == 1 &&
                    EVP_CipherFinal_ex(context.get(), out + size, &rest) == 1;
  if (!done) {
    // The thread's next TLS call would take the queued error for its own.
    ERR_clear_error();
    return errors::Make("39000", call.encrypts ? "encrypt error: Encryption failed"
                                               : "decrypt error: Decryption failed");
  }
  result.resize(static_cast<size_t>(size) + static_cast<size_t>(rest));
  return result;
}

bool IsFipsMode() {
  return EVP_default_properties_is_fips_enabled(nullptr) == 1;
}

}  // namespace steno::sql
