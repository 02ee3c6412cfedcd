#include "sql/types/money.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

uint64_t MagnitudeOfCents(int64_t cents) {
  return cents < 0 ? 0 - static_cast<uint64_t>(cents) : static_cast<uint64_t>(cents);
}

// REQUIRES: number < 1000.
std::string HundredsInWords(uint64_t number) {
  static constexpr std::string_view kSmall[] = {
      "zero",     "one",     "two",     "three",     "four",     "five",    "six",
      "seven",    "eight",   "nine",    "ten",       "eleven",   "twelve",  "thirteen",
      "fourteen", "fifteen", "sixteen", "seventeen", "eighteen", "nineteen"};
  static constexpr std::string_view kTens[] = {"twenty", "thirty",  "forty",  "fifty",
                                               "sixty",  "seventy", "eighty", "ninety"};
  const uint64_t rest = number % 100;
  if (number >= 100) {
    std::string hundreds = StrCat(kSmall[number / 100], " hundred");
    if (rest == 0) return hundreds;
    return StrCat(hundreds, rest < 20 ? " and " : " ", HundredsInWords(rest));
  }
  if (rest < std::size(kSmall)) return std::string(kSmall[rest]);
  const std::string_view tens = kTens[rest / 10 - 2];
  return rest % 10 == 0 ? std::string(tens) : StrCat(tens, ' ', kSmall[rest % 10]);
}

}  // namespace

SqlResult<Datum> ParseMoney(std::string_view text) {
  std::string_view rest = text;
  const auto take = [&](char c) {
    rest = StripBlanks(rest);
    const bool found = rest.starts_with(c);
    if (found) rest.remove_prefix(1);
    return found;
  };
  take('$');
  bool negative = take('-') || take('(');
  if (!negative) take('+');
  take('$');
  rest = StripBlanks(rest);
  std::string number(rest.substr(0, rest.find_first_not_of("0123456789,.")));
  rest.remove_prefix(number.size());
  std::erase(number, ',');
  if (rest.find_first_not_of(" \t\n\r\f\v)-+$") != std::string_view::npos ||
      std::ranges::count(number, '.') > 1) {
    return errors::InvalidText(text, kMoneyType);
  }
  negative = negative || rest.find('-') != std::string_view::npos;
  const size_t point = std::min(number.find('.'), number.size());
  number.erase(point, 1).append(kMoneyScale + 1, '0');
  const int64_t rounding = number[point + kMoneyScale] < '5' ? 0 : negative ? -1 : 1;
  number.resize(point + kMoneyScale);
  int64_t cents = 0;
  if (!ParseInteger(negative ? "-" + number : number, &cents) ||
      __builtin_add_overflow(cents, rounding, &cents)) {
    return errors::TextOutOfRange(text, kMoneyType);
  }
  return Datum::Int(cents);
}

std::string MoneyText(int64_t cents) {
  const uint64_t magnitude = MagnitudeOfCents(cents);
  std::string dollars = std::to_string(magnitude / kCentsPerDollar);
  for (size_t at = dollars.size(); at > 3; at -= 3) dollars.insert(at - 3, 1, ',');
  return fmt::format("{}${}.{:02}", cents < 0 ? "-" : "", dollars, magnitude % kCentsPerDollar);
}

std::string MoneyInWords(int64_t cents) {
  static constexpr std::string_view kPowers[] = {"",          " thousand ", " million ",
                                                 " billion ", " trillion ", " quadrillion "};
  const uint64_t dollars = MagnitudeOfCents(cents) / kCentsPerDollar;
  const uint64_t fraction = MagnitudeOfCents(cents) % kCentsPerDollar;
  std::string words = dollars == 0 ? "zero" : "";
  size_t power = 0;
  for (uint64_t rest = dollars; rest > 0; rest /= 1000, ++power) {
    if (rest % 1000 != 0) words.insert(0, StrCat(HundredsInWords(rest % 1000), kPowers[power]));
  }
  words = StrCat(cents < 0 ? "minus " : "", words, dollars == 1 ? " dollar" : " dollars", " and ",
                 HundredsInWords(fraction), fraction == 1 ? " cent" : " cents");
  words[0] = absl::ascii_toupper(words[0]);
  return words;
}

}  // namespace steno::sql
