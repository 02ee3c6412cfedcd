// unistr(): text with escapes of code points.
#include <fmt/format.h>

#include <charconv>
#include <optional>

#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_functions.h"

namespace steno::sql::kernels {
namespace {

constexpr uint32_t kCodePointMax = 0x10FFFF;

SqlError InvalidEscape() {
  return errors::Make(sqlstate::kSyntaxError, "invalid Unicode escape")
      .WithHint("Unicode escapes must be \\XXXX, \\+XXXXXX, \\uXXXX, or \\UXXXXXXXX.");
}

// Takes the escape that `*text` begins with, without its backslash.
std::optional<uint32_t> TakeEscape(std::string_view* text) {
  size_t digits = 4;
  if (!text->empty() && (text->front() == '+' || text->front() == 'u' || text->front() == 'U')) {
    digits = text->front() == '+' ? 6 : text->front() == 'u' ? 4 : 8;
    text->remove_prefix(1);
  }
  if (text->size() < digits) return std::nullopt;
  uint32_t code = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + digits, code, 16);
  if (error != std::errc() || end != text->data() + digits) return std::nullopt;
  text->remove_prefix(digits);
  return code;
}

}  // namespace

SqlResult<Datum> Unistr(const Datum& value) {
  std::string_view text = value.as_string();
  std::string out;
  uint32_t high = 0;  // the first half of a surrogate pair, which waits for the second
  while (!text.empty()) {
    const bool escape = text.front() == '\\';
    if (escape && !text.starts_with("\\\\")) {
      text.remove_prefix(1);
      const std::optional<uint32_t> code = TakeEscape(&text);
      if (!code.has_value()) return InvalidEscape();
      const bool low = *code >= 0xDC00 && *code <= 0xDFFF;
      if ((high != 0) != low) {
        return errors::Make(sqlstate::kSyntaxError, "invalid Unicode surrogate pair");
      }
      if (low) {
        utf8::Append(0x10000 + ((high & 0x3FF) << 10) + (*code & 0x3FF), &out);
        high = 0;
      } else if (*code >= 0xD800 && *code <= 0xDBFF) {
        high = *code;
      } else if (*code == 0 || *code > kCodePointMax) {
        return errors::InvalidParameterValue(
            fmt::format("invalid Unicode code point: {:04X}", *code));
      } else {
        utf8::Append(*code, &out);
      }
      continue;
    }
    if (high != 0) break;
    out += text.front();
    text.remove_prefix(escape ? 2 : 1);
  }
  if (high != 0) return errors::Make(sqlstate::kSyntaxError, "invalid Unicode surrogate pair");
  return Datum::String(out);
}

}  // namespace steno::sql::kernels
