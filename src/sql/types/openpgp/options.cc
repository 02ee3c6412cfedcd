#include "sql/types/openpgp/options.h"

#include <span>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sql/types/errors.h"
#include "sql/types/openpgp/library.h"

namespace steno::sql::openpgp {
namespace {

constexpr std::string_view kIllegalOption = "Illegal argument to function";

using Algorithm = std::pair<std::string_view, const char*>;
constexpr Algorithm kCiphers[] = {
    {"aes", "AES128"},  {"aes128", "AES128"},     {"aes192", "AES192"},  {"aes256", "AES256"},
    {"bf", "BLOWFISH"}, {"blowfish", "BLOWFISH"}, {"3des", "TRIPLEDES"}, {"cast5", "CAST5"}};
constexpr Algorithm kDigests[] = {
    {"md5", "MD5"},       {"sha1", "SHA1"},     {"sha-1", "SHA1"},         {"sha256", "SHA256"},
    {"sha384", "SHA384"}, {"sha512", "SHA512"}, {"ripemd160", "RIPEMD160"}};
constexpr Algorithm kCompressions[] = {{"0", nullptr}, {"1", "ZIP"}, {"2", "ZLIB"}};

SqlStatus ChooseAlgorithm(std::span<const Algorithm> all, std::string_view value,
                          std::string_view message, const char** chosen) {
  for (const auto& [name, algorithm] : all) {
    if (name != value) continue;
    *chosen = algorithm;
    return {};
  }
  return Failure(message);
}

SqlStatus SetNumericOption(const std::string& name, int value, Purpose purpose, Options* options) {
  const auto refuse_if = [&](bool applies) -> SqlStatus {
    if (!applies) return {};
    return errors::FeatureNotSupported("the option " + name + "=" + std::to_string(value) +
                                       " is not supported for encryption");
  };
  const bool has_password = purpose == Purpose::kEncryptWithPassword;
  if (name == "disable-mdc") return refuse_if(value != 0 && purpose != Purpose::kDecrypt);
  if (name == "sess-key") return refuse_if(value != 0 && has_password);
  if (name == "s2k-mode" && (value == 0 || value == 1 || value == 3)) {
    return refuse_if(value != 3 && has_password);
  }
  if (name == "compress-level" && value >= 0 && value <= 9) {
    options->compression_level = value;
  } else if (name == "s2k-count" && value >= 1024 && value <= 65011712) {
    options->s2k_count = value;
  } else if (name == "convert-crlf") {
    options->converts_crlf = value != 0;
  } else if (name == "unicode-mode") {
    options->is_unicode = value != 0;
  } else {
    return Failure(kIllegalOption);
  }
  return {};
}

SqlStatus SetOption(const std::string& name, const std::string& value, Purpose purpose,
                    Options* options) {
  if (name == "cipher-algo" || name == "s2k-cipher-algo") {
    const char* of_session_key = nullptr;  // only sess-key=1 would use it
    return ChooseAlgorithm(kCiphers, value, "Unsupported cipher algorithm",
                           name == "cipher-algo" ? &options->cipher : &of_session_key);
  }
  if (name == "s2k-digest-algo") {
    return ChooseAlgorithm(kDigests, value, "Unsupported digest algorithm", &options->s2k_digest);
  }
  if (name == "compress-algo") {
    return ChooseAlgorithm(kCompressions, value, kIllegalOption, &options->compression);
  }
  int number = 0;
  if (!absl::SimpleAtoi(value, &number)) return Failure(kIllegalOption);
  return SetNumericOption(name, number, purpose, options);
}

}  // namespace

SqlResult<Options> ParseOptions(std::string_view text, Purpose purpose) {
  Options options;
  const std::string lower = absl::AsciiStrToLower(std::string(text));
  for (const absl::string_view option : absl::StrSplit(lower, ',', absl::SkipEmpty())) {
    std::vector<std::string> words = absl::StrSplit(option, '=');
    if (words.size() != 2) return Failure(kIllegalOption);
    for (std::string& word : words) absl::StripAsciiWhitespace(&word);
    RETURN_IF_ERROR(SetOption(words[0], words[1], purpose, &options));
  }
  return options;
}

}  // namespace steno::sql::openpgp
