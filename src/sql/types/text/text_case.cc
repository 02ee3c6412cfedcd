// Upper and lower case, character codes.
#include <clocale>
#include <cwctype>
#include <string>

#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/string_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_functions.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace kernels {
namespace {

// glibc's C.UTF-8 is built in and maps case by Unicode's simple rules; nullptr falls back to ASCII.
locale_t UnicodeLocale() {
  static const locale_t locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  return locale;
}

bool IsAscii(std::string_view text) {
  for (const char c : text) {
    if (static_cast<uint8_t>(c) >= 0x80) return false;
  }
  return true;
}

// Maps each character; `map` may keep state from one to the next.
template <typename Map>
std::string MapCharacters(std::string_view text, Map map) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const std::string_view character = utf8::FirstCharacter(text);
    utf8::Append(map(utf8::Decode(character)), &out);
    text.remove_prefix(character.size());
  }
  return out;
}

uint32_t ToLower(uint32_t c) {
  if (c < 0x80) return static_cast<uint8_t>(absl::ascii_tolower(static_cast<char>(c)));
  return UnicodeLocale() == nullptr ? c : static_cast<uint32_t>(towlower_l(c, UnicodeLocale()));
}
uint32_t ToUpper(uint32_t c) {
  if (c < 0x80) return static_cast<uint8_t>(absl::ascii_toupper(static_cast<char>(c)));
  return UnicodeLocale() == nullptr ? c : static_cast<uint32_t>(towupper_l(c, UnicodeLocale()));
}
bool IsAlphanumeric(uint32_t c) {
  if (c < 0x80) return absl::ascii_isalnum(static_cast<char>(c));
  return UnicodeLocale() != nullptr && iswalnum_l(c, UnicodeLocale()) != 0;
}

}  // namespace

SqlResult<Datum> Lower(const Datum& text) {
  const std::string_view v = text.as_string();
  return Datum::String(IsAscii(v) ? AsciiLower(v) : MapCharacters(v, ToLower));
}

SqlResult<Datum> Upper(const Datum& text) {
  const std::string_view v = text.as_string();
  return Datum::String(IsAscii(v) ? AsciiUpper(v) : MapCharacters(v, ToUpper));
}

SqlResult<Datum> Initcap(const Datum& text) {
  bool in_word = false;
  return Datum::String(MapCharacters(text.as_string(), [&in_word](uint32_t c) {
    const uint32_t mapped = in_word ? ToLower(c) : ToUpper(c);
    in_word = IsAlphanumeric(c);
    return mapped;
  }));
}

SqlResult<Datum> Ascii(const Datum& text) {
  const std::string_view v = text.as_string();
  if (v.empty()) return Datum::Int(0);
  return Datum::Int(utf8::Decode(utf8::FirstCharacter(v)));
}

SqlResult<Datum> Chr(const Datum& code) {
  const int64_t v = code.as_int();
  if (v == 0) return errors::ProgramLimitExceeded("null character not permitted");
  if (v < 0) return errors::InvalidParameterValue("character number must be positive");
  if (v > 0x10FFFF) {
    return errors::ProgramLimitExceeded(StrCat("requested character too large for encoding: ", v));
  }
  if (v >= 0xD800 && v < 0xE000) {
    return errors::ProgramLimitExceeded(StrCat("requested character not valid for encoding: ", v));
  }
  std::string out;
  utf8::Append(static_cast<uint32_t>(v), &out);
  return Datum::String(out);
}

}  // namespace kernels

std::string FoldCase(std::string_view text, Collation letters) {
  if (letters != Collation::kDefault) {
    SqlResult<std::string> lower = ChangeCase(letters, LetterCase::kLower, text);
    if (!lower.has_value()) AbortStatement(std::move(lower).error());
    return *std::move(lower);
  }
  using kernels::IsAscii;
  return IsAscii(text) ? AsciiLower(text) : kernels::MapCharacters(text, kernels::ToLower);
}

}  // namespace steno::sql
