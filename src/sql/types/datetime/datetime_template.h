// Templates such as 'YYYY-MM-DD HH24:MI': what to_char() prints dates and times by, and
// to_timestamp() and to_date() read them by. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

struct TemplatePart {
  enum class Field {
    kText,     // `name` stands for itself
    kQuoted,   // the same, from between quotes
    kFixed,    // FX: what is read must have the template's very blanks
    kEra,      // AD, B.C.
    kHalfDay,  // AM, p.m.
    kCentury,
    kDayName,
    kDayOfWeek,  // Sunday is 1
    kDay,
    kDayOfYear,
    kFraction,  // of the second, `digits` of it
    kHour12,
    kHour24,
    kIsoDayOfWeek,  // Monday is 1
    kIsoDayOfYear,
    kIsoWeek,
    kIsoYear,
    kJulianDay,
    kMinute,
    kMonthName,
    kMonth,
    kRomanMonth,
    kOffset,
    kQuarter,
    kSecondOfDay,
    kSecond,
    kZoneHour,
    kZoneMinute,
    kZoneName,
    kWeek,
    kWeekOfMonth,
    kYear,  // its last `digits` digits
    kYearWithComma
  };
  enum class Case { kUpper, kCapitalized, kLower };

  Field field = Field::kText;
  std::string name;  // as written
  // Of numbers: how many digits there usually are; of names: 3 for short ones; of AD and AM: 4 with
  // points.
  int digits = 0;
  Case letters = Case::kUpper;
  bool fill = false;       // FM: neither blanks nor zeros before it
  bool localized = false;  // TM: names are as long as they are
  bool ordinal = false;    // TH: 1st, 2nd
  bool small_ordinal = false;

  bool is_text() const { return field == Field::kText || field == Field::kQuoted; }
  bool is_number() const;
};

std::vector<TemplatePart> SplitDatetimeTemplate(std::string_view text);

// "st" of 1, "th" of 11.
std::string_view OrdinalSuffix(int64_t number);
// "XII" of 12. REQUIRES: 0 < number < 4000.
std::string RomanNumeral(int number);

// A date, time, timetz, timestamp or timestamptz, according to the fields of its template.
struct TemplateValue {
  TypeId type = TypeId::kInvalid;
  int64_t days = 0;
  int64_t micros = 0;  // of the local day
  int32_t east_s = 0;
};
// Reads by the rules of the SQL standard: the whole text must match the whole template.
SqlResult<TemplateValue> ReadByStandardTemplate(std::string_view text, std::string_view pattern);

namespace kernels {

// to_char(value, template) of a timestamp, timestamptz or interval. NULL for infinite values.
SqlResult<Datum> DatetimeToChar(TypeId type, const Datum& value, const Datum& pattern,
                                const FormatSettings& settings);
SqlResult<Datum> TextToTimestamp(const Datum& text, const Datum& pattern,
                                 const FormatSettings& settings);
SqlResult<Datum> TextToDate(const Datum& text, const Datum& pattern);

}  // namespace kernels
}  // namespace steno::sql
