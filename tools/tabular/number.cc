#include "tabular/number.h"

#include <algorithm>
#include <cctype>

#include "base/utf8.h"

namespace steno::tabular {
namespace {

constexpr size_t kGroup = 3;

bool IsDigit(char c) {
  return c >= '0' && c <= '9';
}

std::string_view TakeDigits(std::string_view* text) {
  size_t end = 0;
  while (end < text->size() && IsDigit((*text)[end])) ++end;
  const std::string_view digits = text->substr(0, end);
  text->remove_prefix(end);
  return digits;
}

// The character that groups digits at the front of `text`; empty: none.
std::string_view GroupSign(std::string_view text, char decimal) {
  constexpr std::string_view kSigns[] = {" ", "'", "\u00a0", "\u202f", "\u2019"};
  const std::string_view other = decimal == '.' ? "," : ".";
  if (text.starts_with(other)) return other;
  const auto* const sign =
      std::find_if(std::begin(kSigns), std::end(kSigns),
                   [&](std::string_view one) { return text.starts_with(one); });
  return sign == std::end(kSigns) ? std::string_view() : *sign;
}

// Digits, perhaps in groups, without the signs between these. False: no number.
bool TakeWhole(std::string_view* text, char decimal, std::string* out, bool* grouped) {
  *out = TakeDigits(text);
  const std::string_view sign = GroupSign(*text, decimal);
  if (sign.empty() || out->empty()) return true;
  if (out->size() > kGroup) return false;
  while (text->starts_with(sign)) {
    text->remove_prefix(sign.size());
    const std::string_view group = TakeDigits(text);
    if (group.size() != kGroup) return false;
    *out += group;
    *grouped = true;
  }
  return true;
}

// e+03, E-1. False: something else.
bool TakeExponent(std::string_view* text, std::string* out) {
  if (text->empty() || ((*text)[0] != 'e' && (*text)[0] != 'E')) return true;
  *out += 'e';
  text->remove_prefix(1);
  if (text->starts_with('-') || text->starts_with('+')) {
    *out += (*text)[0];
    text->remove_prefix(1);
  }
  const std::string_view digits = TakeDigits(text);
  *out += digits;
  return !digits.empty();
}

constexpr std::string_view kMinusSigns[] = {"-", "\u2212"};
// People and typesetters use these for a minus too, but also for other things.
constexpr std::string_view kDashes[] = {"\u2010", "\u2011", "\u2012", "\u2013",
                                        "\u2014", "\ufe63", "\uff0d"};

bool TakeLeadingMinus(std::string_view* text) {
  for (const std::string_view minus : kMinusSigns) {
    if (!text->starts_with(minus)) continue;
    text->remove_prefix(minus.size());
    return true;
  }
  return false;
}

bool TakeTrailingMinus(std::string_view* text) {
  for (const std::string_view minus : kMinusSigns) {
    if (!text->ends_with(minus)) continue;
    text->remove_suffix(minus.size());
    return true;
  }
  return false;
}

// Whether dropping `unit` might drop the number's sign. A hyphen before a letter is none: 10-year.
bool MayHoldSign(std::string_view unit) {
  const auto holds = [unit](std::string_view sign) {
    const size_t at = unit.rfind(sign);
    if (at == std::string_view::npos) return false;
    const size_t next = at + sign.size();
    return next == unit.size() || std::isalnum(static_cast<unsigned char>(unit[next])) == 0;
  };
  return std::ranges::any_of(kMinusSigns, holds) || std::ranges::any_of(kDashes, holds);
}

bool TakeMinus(std::string_view* text) {
  if (TakeLeadingMinus(text)) return true;
  // Accounts have losses in parentheses.
  if (text->size() < 3 || !text->starts_with('(') || !text->ends_with(')')) return false;
  text->remove_prefix(1);
  text->remove_suffix(1);
  return true;
}

bool IsNotANumber(std::string_view text) {
  return text == "NaN" || text == "nan" || text == "Infinity" || text == "infinity" ||
         text == "-Infinity" || text == "-infinity" || text == "inf" || text == "-inf";
}

// Whether a point after the text abbreviates a word, as in руб.50, unlike in $.50.
bool EndsWithNonAsciiLetter(std::string_view text) {
  constexpr uint32_t kBahtSign = 0xE3F;
  uint32_t last = 0;
  while (!text.empty()) {
    const std::string_view character = utf8::FirstCharacter(text);
    last = character.size() == 1 ? 0 : utf8::Decode(character);
    text.remove_prefix(character.size());
  }
  return last >= 0xC0 && last < 0x2000 && last != kBahtSign;
}

}  // namespace

std::optional<Number> ReadNumber(std::string_view text, char decimal) {
  if (IsNotANumber(text)) return Number{.text = std::string(text)};
  Number number;
  const bool minus = TakeMinus(&text);
  std::string whole;
  bool grouped = false;
  if (!TakeWhole(&text, decimal, &whole, &grouped)) return std::nullopt;
  if (whole.size() > 1 && whole[0] == '0') return std::nullopt;
  number.plain = text.empty() && !grouped;
  number.whole = true;
  std::string_view fraction;
  if (text.starts_with(decimal)) {
    text.remove_prefix(1);
    fraction = TakeDigits(&text);
    number.whole = fraction.find_first_not_of('0') == std::string_view::npos;
  }
  if (whole.empty() && fraction.empty()) return std::nullopt;
  number.text = minus ? "-" : "";
  number.text += whole.empty() ? "0" : whole;
  if (!fraction.empty()) number.text.append(".").append(fraction);
  const size_t before = text.size();
  if (!TakeExponent(&text, &number.text) || !text.empty()) return std::nullopt;
  if (before > 0) number.whole = false;
  return number;
}

bool IsCode(std::string_view text) {
  const bool plus = text.starts_with('+');
  if (plus) text.remove_prefix(1);
  const std::string_view digits = TakeDigits(&text);
  return text.empty() && (plus ? !digits.empty() : digits.size() > 1 && digits[0] == '0');
}

CodeShape ShapeOf(std::string_view text) {
  constexpr size_t kAddressParts = 4;
  constexpr size_t kVersionParts = 3;
  std::string_view last = TakeDigits(&text);
  if (last.empty() || text.empty()) return CodeShape::kNone;
  if (std::isalpha(static_cast<unsigned char>(text[0])) != 0) {
    if (text.size() == 1) return CodeShape::kLetter;
    const bool exponent = text[0] == 'e' || text[0] == 'E';
    text.remove_prefix(1);
    TakeDigits(&text);
    return exponent && text.empty() ? CodeShape::kExponent : CodeShape::kNone;
  }
  size_t parts = 1;
  bool unpadded = false;
  for (;; ++parts) {
    if (last.empty() || last.size() > kGroup || (last.size() == kGroup && last > "255")) {
      return CodeShape::kNone;
    }
    if (!text.starts_with('.')) break;
    unpadded = unpadded || last.size() == 1;
    text.remove_prefix(1);
    last = TakeDigits(&text);
  }
  if (!text.empty()) return CodeShape::kNone;
  if (parts == kAddressParts) return CodeShape::kAddress;
  // 01.02.10 is a date, and 1.200.100 a number.
  const bool version = parts == kVersionParts && unpadded && last.size() < kGroup;
  return version ? CodeShape::kVersion : CodeShape::kNone;
}

std::optional<Measure> SplitUnit(std::string_view text) {
  constexpr size_t kUnitBytesMax = 8;
  const auto* first = std::find_if(text.begin(), text.end(), IsDigit);
  if (first == text.end()) return std::nullopt;
  const bool follows_point = first != text.begin() && (first[-1] == '.' || first[-1] == ',');
  if (follows_point && !EndsWithNonAsciiLetter(std::string_view(text.begin(), first - 1))) --first;
  const auto* const last = std::find_if(text.rbegin(), text.rend(), IsDigit).base();
  std::string_view before(text.begin(), static_cast<size_t>(first - text.begin()));
  std::string_view behind(last, static_cast<size_t>(text.end() - last));
  const bool minus = TakeLeadingMinus(&before) || TakeTrailingMinus(&before);  // -$5 or $-5
  if (before.empty() == behind.empty()) return std::nullopt;
  std::string_view unit = before.empty() ? behind : before;
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  while (unit.ends_with(' ')) unit.remove_suffix(1);
  if (unit.empty() || unit.size() > kUnitBytesMax || MayHoldSign(unit)) return std::nullopt;
  // Several words make an address: 12 Main St.
  if (unit.find(' ') != std::string_view::npos) return std::nullopt;
  // Letters before digits make a code: A12.
  const bool letters = utf8::FirstCharacter(unit).size() == 1 && unit[0] != '$';
  if (!before.empty() && letters) return std::nullopt;
  return Measure{(minus ? "-" : "") + std::string(first, last), unit};
}

}  // namespace steno::tabular
