// SASLprep (RFC 4013), by ICU. The RFC fixes Unicode 3.2: a password with a later character cannot
// be prepared, and clients then use it unchanged.
#include <unicode/unistr.h>
#include <unicode/usprep.h>

#include <algorithm>
#include <string>

#include "auth/verifier.h"
#include "base/check.h"
#include "base/utf8.h"

namespace steno::auth {
namespace {

const UStringPrepProfile* SaslprepProfile() {
  static const UStringPrepProfile* const profile = [] {
    UErrorCode error = U_ZERO_ERROR;
    const UStringPrepProfile* opened = usprep_openByType(USPREP_RFC4013_SASLPREP, &error);
    CHECK(U_SUCCESS(error)) << "ICU lacks the SASLprep profile: " << u_errorName(error);
    return opened;
  }();
  return profile;
}

}  // namespace

std::string Prepare(std::string_view password) {
  const bool ascii = std::ranges::all_of(password, [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte > 0 && byte < 0x80;
  });
  if (ascii || !utf8::FindInvalid(password).empty()) return std::string(password);
  icu::UnicodeString input = icu::UnicodeString::fromUTF8(password);
  // The RFC lists the zero width space both as a space and as ignored. libpq takes it as a space.
  input.findAndReplace(icu::UnicodeString(u'\u200b'), icu::UnicodeString(u' '));
  constexpr int32_t kExpansionMax = 18;  // of a character under NFKC
  std::u16string output(static_cast<size_t>(input.length()) * kExpansionMax, u'\0');
  UErrorCode error = U_ZERO_ERROR;
  const int32_t length =
      usprep_prepare(SaslprepProfile(), input.getBuffer(), input.length(), output.data(),
                     static_cast<int32_t>(output.size()), USPREP_DEFAULT, nullptr, &error);
  if (U_FAILURE(error) || length == 0) return std::string(password);
  std::string prepared;
  return icu::UnicodeString(output.data(), length).toUTF8String(prepared);
}

}  // namespace steno::auth
