#include "sql/types/datetime/datetime_template.h"

#include <array>
#include <cstdlib>

#include "base/utf8.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Field = TemplatePart::Field;

struct Keyword {
  std::string_view text;
  Field field;
  int digits;
};

// What begins like another one comes before it.
constexpr Keyword kKeywords[] = {{"A.D.", Field::kEra, 4},
                                 {"B.C.", Field::kEra, 4},
                                 {"A.M.", Field::kHalfDay, 4},
                                 {"P.M.", Field::kHalfDay, 4},
                                 {"AD", Field::kEra, 2},
                                 {"BC", Field::kEra, 2},
                                 {"AM", Field::kHalfDay, 2},
                                 {"PM", Field::kHalfDay, 2},
                                 {"CC", Field::kCentury, 2},
                                 {"DAY", Field::kDayName, 9},
                                 {"DDD", Field::kDayOfYear, 3},
                                 {"DD", Field::kDay, 2},
                                 {"DY", Field::kDayName, 3},
                                 {"D", Field::kDayOfWeek, 1},
                                 {"FF1", Field::kFraction, 1},
                                 {"FF2", Field::kFraction, 2},
                                 {"FF3", Field::kFraction, 3},
                                 {"FF4", Field::kFraction, 4},
                                 {"FF5", Field::kFraction, 5},
                                 {"FF6", Field::kFraction, 6},
                                 {"FX", Field::kFixed, 0},
                                 {"HH24", Field::kHour24, 2},
                                 {"HH12", Field::kHour12, 2},
                                 {"HH", Field::kHour12, 2},
                                 {"IDDD", Field::kIsoDayOfYear, 3},
                                 {"ID", Field::kIsoDayOfWeek, 1},
                                 {"IW", Field::kIsoWeek, 2},
                                 {"IYYY", Field::kIsoYear, 4},
                                 {"IYY", Field::kIsoYear, 3},
                                 {"IY", Field::kIsoYear, 2},
                                 {"I", Field::kIsoYear, 1},
                                 {"J", Field::kJulianDay, 7},
                                 {"MI", Field::kMinute, 2},
                                 {"MM", Field::kMonth, 2},
                                 {"MONTH", Field::kMonthName, 9},
                                 {"MON", Field::kMonthName, 3},
                                 {"MS", Field::kFraction, 3},
                                 {"OF", Field::kOffset, 0},
                                 {"Q", Field::kQuarter, 1},
                                 {"RM", Field::kRomanMonth, 4},
                                 {"SSSSS", Field::kSecondOfDay, 5},
                                 {"SSSS", Field::kSecondOfDay, 4},
                                 {"SS", Field::kSecond, 2},
                                 {"TZH", Field::kZoneHour, 2},
                                 {"TZM", Field::kZoneMinute, 2},
                                 {"TZ", Field::kZoneName, 0},
                                 {"US", Field::kFraction, 6},
                                 {"WW", Field::kWeek, 2},
                                 {"W", Field::kWeekOfMonth, 1},
                                 {"Y,YYY", Field::kYearWithComma, 5},
                                 {"YYYY", Field::kYear, 4},
                                 {"YYY", Field::kYear, 3},
                                 {"YY", Field::kYear, 2},
                                 {"Y", Field::kYear, 1}};

// Removes one of the words, in capitals or small letters, from the front; where it was: its start.
bool TakeWord(std::string_view word, std::string_view* text, std::string_view* taken) {
  *taken = text->substr(0, word.size());
  if (*taken != word && *taken != AsciiLower(word)) return false;
  text->remove_prefix(word.size());
  return true;
}

bool TakeKeyword(std::string_view* text, TemplatePart* part) {
  for (const Keyword& keyword : kKeywords) {
    const std::string_view written = text->substr(0, keyword.text.size());
    if (!EqualsIgnoringCase(written, keyword.text)) continue;
    const bool name = keyword.field == Field::kDayName || keyword.field == Field::kMonthName;
    const std::string lower = AsciiLower(written);
    const bool capitalized =
        name && written[0] == keyword.text[0] && written.substr(1) == lower.substr(1);
    if (written == keyword.text) {
      part->letters = TemplatePart::Case::kUpper;
    } else if (written == lower) {
      part->letters = TemplatePart::Case::kLower;
    } else if (capitalized) {
      part->letters = TemplatePart::Case::kCapitalized;
    } else {
      continue;
    }
    part->field = keyword.field;
    part->digits = keyword.digits;
    part->name = written;
    text->remove_prefix(written.size());
    return true;
  }
  return false;
}

void TakeSuffixes(std::string_view* text, TemplatePart* part) {
  std::string_view taken;
  while (true) {
    if (TakeWord("TH", text, &taken)) {
      part->ordinal = true;
      part->small_ordinal = taken[0] == 't';
    } else if (!TakeWord("SP", text, &taken)) {
      return;
    }
  }
}

}  // namespace

bool TemplatePart::is_number() const {
  switch (field) {
    case Field::kText:
    case Field::kQuoted:
      return name.size() == 1 && name[0] >= '0' && name[0] <= '9';
    case Field::kFixed:
    case Field::kEra:
    case Field::kHalfDay:
    case Field::kDayName:
    case Field::kMonthName:
    case Field::kRomanMonth:
    case Field::kOffset:
    case Field::kZoneHour:
    case Field::kZoneName:
      return false;
    default:
      return true;
  }
}

std::vector<TemplatePart> SplitDatetimeTemplate(std::string_view text) {
  std::vector<TemplatePart> parts;
  const auto add_character = [&](Field field) {
    TemplatePart& part = parts.emplace_back();
    part.field = field;
    part.name = utf8::FirstCharacter(text);
    text.remove_prefix(part.name.size());
  };
  while (!text.empty()) {
    if (text[0] == '"') {
      text.remove_prefix(1);
      while (!text.empty() && text[0] != '"') {
        if (text[0] == '\\' && text.size() > 1) text.remove_prefix(1);
        add_character(Field::kQuoted);
      }
      text.remove_prefix(text.empty() ? 0 : 1);
      continue;
    }
    TemplatePart part;
    bool prefix = false;
    std::string_view taken;
    while (true) {
      if (TakeWord("FM", &text, &taken)) {
        part.fill = true;
      } else if (TakeWord("TM", &text, &taken)) {  // names of the locale, which is C
        part.localized = true;
      } else {
        break;
      }
      prefix = true;
    }
    if (TakeKeyword(&text, &part)) {
      TakeSuffixes(&text, &part);
      parts.push_back(std::move(part));
    } else if (!prefix) {
      if (text.starts_with("\\\"")) text.remove_prefix(1);
      add_character(Field::kText);
    }
  }
  return parts;
}

std::string_view OrdinalSuffix(int64_t number) {
  const int64_t last_two = std::abs(number % 100);
  if (last_two >= 11 && last_two <= 13) return "th";
  switch (last_two % 10) {
    case 1:
      return "st";
    case 2:
      return "nd";
    case 3:
      return "rd";
    default:
      return "th";
  }
}

std::string RomanNumeral(int number) {
  constexpr std::pair<int, std::string_view> kLetters[] = {
      {1000, "M"}, {900, "CM"}, {500, "D"}, {400, "CD"}, {100, "C"}, {90, "XC"}, {50, "L"},
      {40, "XL"},  {10, "X"},   {9, "IX"},  {5, "V"},    {4, "IV"},  {1, "I"}};
  std::string out;
  for (const auto& [value, letters] : kLetters) {
    for (; number >= value; number -= value) out += letters;
  }
  return out;
}

}  // namespace steno::sql
