#include "tabular/text_pattern.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "tabular/column_facts.h"

namespace steno::tabular {
namespace {

bool IsPunctuatedDigits(std::string_view text) {
  constexpr int kDigitsMin = 4;
  return text.find_first_not_of("0123456789+-./:() ") == std::string_view::npos &&
         std::ranges::count_if(text, &absl::ascii_isdigit) >= kDigitsMin;
}

bool IsEmailAddress(std::string_view text) {
  const size_t at = text.find('@');
  return at != std::string_view::npos && at > 0 && text.find('.', at) != std::string_view::npos &&
         text.find(' ') == std::string_view::npos;
}

}  // namespace

TextPattern PatternOf(const Field& field) {
  std::string text(TrimValue(field.text));
  absl::AsciiStrToLower(&text);
  if (IsUuid(text)) return TextPattern::kUuid;
  if (IsPunctuatedDigits(text)) return TextPattern::kDigits;
  if (text.starts_with("http://") || text.starts_with("https://")) return TextPattern::kUrl;
  if (IsEmailAddress(text)) return TextPattern::kEmail;
  return text == "true" || text == "false" ? TextPattern::kTrueOrFalse : TextPattern::kNone;
}

}  // namespace steno::tabular
