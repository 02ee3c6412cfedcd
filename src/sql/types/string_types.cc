#include "sql/types/string_types.h"

#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
SqlStatus ValidateUtf8(std::string_view text) {
  const std::string_view invalid = utf8::FindInvalid(text);
  if (!invalid.empty()) return errors::InvalidEncoding(invalid);
  return {};
}

std::string_view StripTrailingBlanks(std::string_view text) {
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

namespace {

// The value of a "char": `\303` stands for a byte that is no letter by itself.
std::string FirstByte(std::string_view text) {
  const auto octal = [&](size_t i) { return text[i] >= '0' && text[i] <= '7'; };
  const bool escape = text.size() == 4 && text[0] == '\\' && octal(1) && octal(2) && octal(3);
  if (!escape) return std::string(text.substr(0, 1));
  const auto byte =
      static_cast<char>((text[1] - '0') << 6 | (text[2] - '0') << 3 | (text[3] - '0'));
  // The zero byte is held as an empty string, so that it gets into no text.
  return byte == '\0' ? std::string() : std::string(1, byte);
}

}  // namespace

SqlResult<Datum> CoerceString(Type type, std::string_view text, StringCoercion coercion) {
  type = Uncollated(type);
  if (type.id == TypeId::kName) {
    return Datum::String(utf8::Truncate(text, kNameLengthMax));
  }
  if (type.id == TypeId::kChar) return Datum::String(FirstByte(text));
  const std::optional<int> length = LengthOf(type);
  if (!length.has_value()) return Datum::String(text);
  const auto characters_max = static_cast<size_t>(*length);
  const size_t kept = utf8::PrefixBytes(text, characters_max);
  if (kept < text.size()) {
    const bool blanks_only = text.find_first_not_of(' ', kept) == std::string_view::npos;
    if (coercion == StringCoercion::kAssignment && !blanks_only) {
      return errors::StringTooLong(type);
    }
    return Datum::String(text.substr(0, kept));
  }
  const size_t characters = utf8::CountCharacters(text);
  if (type.id == TypeId::kVarchar || characters == characters_max) return Datum::String(text);
  const size_t padding = characters_max - characters;
  return Datum::StringOfSize(text.size() + padding, [&](char* out) {
    if (!text.empty()) std::memcpy(out, text.data(), text.size());
    std::memset(out + text.size(), ' ', padding);
  });
}

}  // namespace steno::sql
