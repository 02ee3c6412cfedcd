// to_timestamp() and to_date(): reading by a template.
//
// Blanks and punctuation of the template stand for any run of them in the text, or for none, unless
// FX asks for the very same. A number takes as many digits as its field has, or all that there are
// where something else than a number follows.
#include <algorithm>
#include <charconv>
#include <optional>

#include "base/utf8.h"
#include "sql/types/cast.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/datetime/datetime_parse.h"
#include "sql/types/datetime/datetime_template.h"
#include "sql/types/datetime/iso_week.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Field = TemplatePart::Field;

SqlError FormatError(std::string message) {
  return errors::Make(sqlstate::kInvalidDatetimeFormat, std::move(message));
}
SqlError InvalidValue(std::string_view value, const TemplatePart& part, std::string detail) {
  // A field of fixed width may end inside a character.
  while (!utf8::FindInvalid(value).empty()) value.remove_suffix(1);
  return FormatError(StrCat("invalid value \"", value, "\" for \"", part.name, "\""))
      .WithDetail(std::move(detail));
}

bool IsSeparator(char c) {
  return absl::ascii_ispunct(c);
}

// What was read; as written, not yet put together.
struct Fields {
  std::optional<int64_t> year, century, month, day, day_of_year, week, week_of_month, weekday;
  std::optional<int64_t> julian_day, hour, minute, second, second_of_day, micros;
  std::optional<int64_t> zone_hours, zone_minutes, quarter;
  int year_digits = 0;
  int precision = kTimePrecisionMax;  // of seconds
  int zone_sign = 1;
  std::optional<bool> before_christ, afternoon;
  bool twelve_hours = false;
  std::optional<bool> iso;  // whether years and weeks are ISO's
};

class Reader {
 public:
  explicit Reader(std::string_view text) : rest_(text), text_(text) {}

  SqlResult<Fields> Read(const std::vector<TemplatePart>& parts) {
    for (size_t i = 0; i < parts.size() && !rest_.empty(); ++i) {
      const TemplatePart& part = parts[i];
      if (part.field == Field::kFixed) {
        exact_ = true;
        continue;
      }
      if (!exact_ && (!part.is_text() || i == 0)) SkipBlanks();
      if (part.is_text()) {
        TakeText(part);
        continue;
      }
      ends_ = part.fill || part.ordinal || i + 1 == parts.size() || !parts[i + 1].is_number();
      RETURN_IF_ERROR(ReadField(part));
      if (part.ordinal) rest_.remove_prefix(std::min<size_t>(2, rest_.size()));
      if (!exact_) {
        skipped_ = 0;
        SkipBlanks();
      }
    }
    return fields_;
  }

  SqlResult<Fields> ReadStandard(const std::vector<TemplatePart>& parts) {
    exact_ = true;
    for (size_t i = 0; i < parts.size(); ++i) {
      const TemplatePart& part = parts[i];
      if (rest_.empty()) return FormatError("input string is too short for datetime format");
      if (part.is_text()) {
        if (!rest_.starts_with(part.name)) {
          return FormatError(StrCat("unmatched format separator \"", part.name, "\""));
        }
        rest_.remove_prefix(part.name.size());
        continue;
      }
      ends_ = part.fill || i + 1 == parts.size() || !parts[i + 1].is_number() ||
              parts[i + 1].field == Field::kZoneHour;
      RETURN_IF_ERROR(ReadField(part));
    }
    SkipBlanks();
    if (rest_.empty()) return fields_;
    return FormatError("trailing characters remain in input string after datetime format");
  }

 private:
  void SkipBlanks() {
    while (!rest_.empty() && absl::ascii_isspace(rest_[0])) {
      rest_.remove_prefix(1);
      ++skipped_;
    }
  }

  // One character; what was skipped before it makes up for those that the text has not.
  void TakeText(const TemplatePart& part) {
    const bool separator = part.field == Field::kText &&
                           (absl::ascii_isspace(part.name[0]) || IsSeparator(part.name[0]));
    if (exact_) {
      rest_.remove_prefix(utf8::PrefixBytes(rest_, utf8::CountCharacters(part.name)));
    } else if (separator) {
      --skipped_;
      if (!rest_.empty() && (absl::ascii_isspace(rest_[0]) || IsSeparator(rest_[0]))) {
        rest_.remove_prefix(1);
        ++skipped_;
      }
    } else if (skipped_ > 0) {
      --skipped_;
    } else {
      rest_.remove_prefix(utf8::PrefixBytes(rest_, utf8::CountCharacters(part.name)));
    }
  }

  // How many characters it took is left in `taken_`.
  SqlStatus Number(const TemplatePart& part, int digits, std::optional<int64_t>* out) {
    while (!rest_.empty() && absl::ascii_isspace(rest_[0])) rest_.remove_prefix(1);
    const std::string_view field = rest_.substr(0, static_cast<size_t>(digits));
    const std::string_view source = ends_ ? rest_ : field;
    if (!ends_ && static_cast<int>(field.size()) < digits) {
      return FormatError(StrCat("source string too short for \"", part.name, "\" formatting field"))
          .WithDetail(
              StrCat("Field requires ", digits, " characters, but only ", field.size(), " remain."))
          .WithHint("If your source string is not fixed-width, try using the \"FM\" modifier.");
    }
    const bool plus = source.size() > 1 && source[0] == '+' && absl::ascii_isdigit(source[1]);
    const char* begin = source.data() + (plus ? 1 : 0);
    int32_t value = 0;
    const auto [end, error] = std::from_chars(begin, source.data() + source.size(), value);
    if (error == std::errc::result_out_of_range) {
      return errors::Make(sqlstate::kDatetimeFieldOverflow,
                          StrCat("value for \"", part.name, "\" in source string is out of range"))
          .WithDetail("Value must be in the range -2147483648 to 2147483647.");
    }
    taken_ = error == std::errc() ? static_cast<int>(end - source.data()) : 0;
    if (taken_ == 0) return InvalidValue(field, part, "Value must be an integer.");
    if (!ends_ && taken_ < digits) {
      return InvalidValue(field, part,
                          StrCat("Field requires ", digits, " characters, but only ", taken_,
                                 " could be parsed."))
          .WithHint("If your source string is not fixed-width, try using the \"FM\" modifier.");
    }
    rest_.remove_prefix(static_cast<size_t>(taken_));
    return Set(part, int64_t{value}, out);
  }

  template <typename T>
  SqlStatus Set(const TemplatePart& part, T value, std::optional<T>* out) {
    if (out->has_value() && **out != value) {
      return FormatError(
                 StrCat("conflicting values for \"", part.name, "\" field in formatting string"))
          .WithDetail("This value contradicts a previous setting for the same field type.");
    }
    *out = value;
    return {};
  }

  SqlStatus SetCalendar(bool iso) {
    if (fields_.iso.value_or(iso) != iso) {
      return FormatError("invalid combination of date conventions")
          .WithHint("Do not mix Gregorian and ISO week date conventions in a formatting template.");
    }
    fields_.iso = iso;
    return {};
  }

  // The number, from 0, of the word that the text begins with, whatever its case; of a word no more
  // than `length` letters count.
  template <size_t N>
  SqlResult<int> Word(const TemplatePart& part, const std::string_view (&words)[N],
                      size_t length = std::string_view::npos) {
    for (size_t i = 0; i < N; ++i) {
      const std::string_view word = words[i].substr(0, length);
      if (!EqualsIgnoringCase(rest_.substr(0, word.size()), word)) continue;
      rest_.remove_prefix(word.size());
      return static_cast<int>(i);
    }
    const size_t end = std::min(rest_.find(' '), rest_.size());
    return InvalidValue(rest_.substr(0, end), part,
                        "The given value did not match any of the allowed values for this field.");
  }

  SqlStatus Year(const TemplatePart& part) {
    std::optional<int64_t> year;
    RETURN_IF_ERROR(Number(part, part.digits, &year));
    fields_.year_digits = part.digits;
    // A year without its century is the one that is nearest to 2020.
    if (part.digits < 4 && taken_ < 4 && *year >= 0) {
      *year += *year < 70     ? 2000
               : *year < 100  ? 1900
               : *year < 520  ? 2000
               : *year < 1000 ? 1000
                              : 0;
    }
    return Set(part, *year, &fields_.year);
  }

  // "5" behind a point is half of a second.
  SqlStatus Fraction(const TemplatePart& part) {
    std::optional<int64_t> value;
    RETURN_IF_ERROR(Number(part, part.digits, &value));
    if (part.name.size() == 3) fields_.precision = part.digits;  // FF1 to FF6
    int64_t micros = *value;
    for (int i = taken_; i < 6; ++i) micros *= 10;
    for (int i = 6; i < taken_; ++i) micros /= 10;
    return Set(part, micros, &fields_.micros);
  }

  SqlStatus YearWithComma(const TemplatePart& part) {
    const size_t comma = rest_.find(',');
    int64_t thousands = 0;
    int64_t rest = 0;
    const std::string_view behind =
        comma == std::string_view::npos ? std::string_view() : rest_.substr(comma + 1, 3);
    if (comma == std::string_view::npos || !ParseInteger(rest_.substr(0, comma), &thousands) ||
        !ParseInteger(behind, &rest)) {
      return FormatError("invalid input string for \"Y,YYY\"");
    }
    rest_.remove_prefix(comma + 1 + behind.size());
    fields_.year_digits = 4;
    return Set(part, thousands * 1000 + rest, &fields_.year);
  }

  SqlStatus ReadField(const TemplatePart& part) {
    static constexpr std::string_view kMonths[] = {"january",   "february", "march",    "april",
                                                   "may",       "june",     "july",     "august",
                                                   "september", "october",  "november", "december"};
    static constexpr std::string_view kDays[] = {"sunday",   "monday", "tuesday", "wednesday",
                                                 "thursday", "friday", "saturday"};
    static constexpr std::string_view kRoman[] = {"XII", "XI", "X",  "IX",  "VIII", "VII",
                                                  "VI",  "V",  "IV", "III", "II",   "I"};
    const size_t letters = part.digits == 3 ? 3 : std::string_view::npos;
    Fields& f = fields_;
    switch (part.field) {
      case Field::kText:
      case Field::kQuoted:
      case Field::kFixed:
        return {};
      case Field::kEra: {
        static constexpr std::string_view kDotted[] = {"a.d.", "b.c."};
        static constexpr std::string_view kPlain[] = {"ad", "bc"};
        ASSIGN_OR_RETURN(const int era, Word(part, part.digits == 4 ? kDotted : kPlain));
        return Set(part, era == 1, &f.before_christ);
      }
      case Field::kHalfDay: {
        static constexpr std::string_view kDotted[] = {"a.m.", "p.m."};
        static constexpr std::string_view kPlain[] = {"am", "pm"};
        ASSIGN_OR_RETURN(const int half, Word(part, part.digits == 4 ? kDotted : kPlain));
        f.twelve_hours = true;
        return Set(part, half == 1, &f.afternoon);
      }
      case Field::kMonthName: {
        RETURN_IF_ERROR(SetCalendar(false));
        ASSIGN_OR_RETURN(const int month, Word(part, kMonths, letters));
        return Set(part, int64_t{month} + 1, &f.month);
      }
      case Field::kRomanMonth: {
        RETURN_IF_ERROR(SetCalendar(false));
        ASSIGN_OR_RETURN(const int month, Word(part, kRoman));
        return Set(part, int64_t{12} - month, &f.month);
      }
      case Field::kDayName: {
        ASSIGN_OR_RETURN(const int day, Word(part, kDays, letters));
        return Set(part, int64_t{day}, &f.weekday);
      }
      case Field::kHour12:
        f.twelve_hours = true;
        return Number(part, 2, &f.hour);
      case Field::kHour24:
        return Number(part, 2, &f.hour);
      case Field::kMinute:
        return Number(part, 2, &f.minute);
      case Field::kSecond:
        return Number(part, 2, &f.second);
      case Field::kSecondOfDay:
        return Number(part, part.digits, &f.second_of_day);
      case Field::kFraction:
        return Fraction(part);
      case Field::kZoneHour:
        return ZoneHour(part);
      case Field::kZoneMinute:
        return Number(part, 2, &f.zone_minutes);
      case Field::kOffset:
      case Field::kZoneName:
        return errors::FeatureNotSupported(
            StrCat("formatting field \"", part.name, "\" is only supported in to_char"));
      default:
        return ReadDate(part);
    }
  }

  SqlStatus ReadDate(const TemplatePart& part) {
    Fields& f = fields_;
    const bool iso = part.field == Field::kIsoYear || part.field == Field::kIsoWeek ||
                     part.field == Field::kIsoDayOfYear || part.field == Field::kIsoDayOfWeek;
    const bool either = part.field == Field::kQuarter || part.field == Field::kJulianDay;
    if (!either) RETURN_IF_ERROR(SetCalendar(iso));
    switch (part.field) {
      case Field::kYear:
      case Field::kIsoYear:
        return Year(part);
      case Field::kYearWithComma:
        return YearWithComma(part);
      case Field::kCentury:
        return Number(part, 2, &f.century);
      case Field::kMonth:
        return Number(part, 2, &f.month);
      case Field::kDay:
        return Number(part, 2, &f.day);
      case Field::kDayOfYear:
      case Field::kIsoDayOfYear:
        return Number(part, 3, &f.day_of_year);
      case Field::kWeek:
      case Field::kIsoWeek:
        return Number(part, 2, &f.week);
      case Field::kWeekOfMonth:
        return Number(part, 1, &f.week_of_month);
      case Field::kQuarter:  // says nothing that is not said otherwise
        return Number(part, 1, &f.quarter);
      case Field::kJulianDay:
        return Number(part, 7, &f.julian_day);
      default: {  // days of the week, with Sunday as 1 or as 7
        std::optional<int64_t> day;
        RETURN_IF_ERROR(Number(part, 1, &day));
        return Set(part, iso ? *day % 7 : *day - 1, &f.weekday);
      }
    }
  }

  SqlStatus ZoneHour(const TemplatePart& part) {
    // The minus may have been taken for a separator.
    const size_t at = text_.size() - rest_.size();
    if (rest_.starts_with('+') || rest_.starts_with('-')) {
      fields_.zone_sign = rest_[0] == '-' ? -1 : 1;
      rest_.remove_prefix(1);
    } else {
      fields_.zone_sign = skipped_ > 0 && at > 0 && text_[at - 1] == '-' ? -1 : 1;
    }
    return Number(part, 2, &fields_.zone_hours);
  }

  std::string_view rest_;
  const std::string_view text_;
  Fields fields_;
  bool exact_ = false;  // behind FX
  bool ends_ = false;   // the field goes as far as there are digits
  int skipped_ = 0;     // characters that no part of the template stands for
  int taken_ = 0;
};

// --- Putting fields together ---

SqlError OutOfRange(std::string_view text) {
  return errors::DatetimeFieldOverflow(text);
}

int64_t YearOf(const Fields& f) {
  int64_t year = f.year.value_or(0);
  if (f.century.has_value()) {
    const int64_t century = f.before_christ.value_or(false) ? -*f.century : *f.century;
    if (f.year.has_value() && f.year_digits <= 2) {
      const int64_t within = *f.year % 100;
      if (century < 0) return century * 100 + within + 1;
      return within == 0 ? century * 100 : (century - 1) * 100 + within;
    }
    if (!f.year.has_value()) return century >= 0 ? (century - 1) * 100 + 1 : century * 100 + 1;
  }
  if (f.before_christ.value_or(false)) year = -year;
  // -44 is 44 before Christ.
  return year < 0 ? year + 1 : year;
}

SqlResult<int64_t> DaysOf(const Fields& f, std::string_view text) {
  if (f.julian_day.has_value()) return *f.julian_day + kDateMin;
  const int64_t year = YearOf(f);
  const bool iso = f.iso.value_or(false);
  if (iso && f.week.has_value()) {
    const int64_t weekday = (f.weekday.value_or(1) + 6) % 7;  // from Monday on
    return IsoYearStart(year) + (*f.week - 1) * 7 + weekday;
  }
  std::optional<int64_t> day_of_year = f.day_of_year;
  if (f.week.has_value()) day_of_year = (*f.week - 1) * 7 + 1;
  if (day_of_year.has_value() && !f.month.has_value()) {
    if (!f.year.has_value() && !f.century.has_value()) {
      return FormatError("cannot calculate day of year without year information");
    }
    const int64_t start = iso ? IsoYearStart(year) : DaysFromCivil(year, 1, 1);
    const int64_t last = iso ? 371 : IsLeapYear(year) ? 366 : 365;
    if (*day_of_year < 1 || *day_of_year > last) return OutOfRange(text);
    return start + *day_of_year - 1;
  }
  const int64_t month = f.month.value_or(1);
  int64_t day = f.day.value_or(1);
  if (f.week_of_month.has_value()) day = (*f.week_of_month - 1) * 7 + 1;
  if (month < 1 || month > 12 || day < 1 || day > DaysInMonth(year, static_cast<int>(month))) {
    return OutOfRange(text);
  }
  return DaysFromCivil(year, static_cast<int>(month), static_cast<int>(day));
}

SqlResult<int64_t> MicrosOf(const Fields& f, std::string_view text) {
  int64_t hour = f.hour.value_or(0);
  int64_t minute = f.minute.value_or(0);
  int64_t second = f.second.value_or(0);
  if (f.second_of_day.has_value()) {
    hour = *f.second_of_day / 3600;
    minute = *f.second_of_day / 60 % 60;
    second = *f.second_of_day % 60;
  }
  if (f.twelve_hours && f.hour.has_value()) {
    if (hour < 1 || hour > 12) {
      return FormatError(StrCat("hour \"", hour, "\" is invalid for the 12-hour clock"))
          .WithHint("Use the 24-hour clock, or give an hour between 1 and 12.");
    }
    hour = hour % 12 + (f.afternoon.value_or(false) ? 12 : 0);
  }
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59) {
    return OutOfRange(text);
  }
  return hour * kMicrosPerHour + minute * kMicrosPerMinute + second * kMicrosPerSecond +
         f.micros.value_or(0);
}

SqlResult<Fields> ReadFields(const Datum& text, const Datum& pattern) {
  return Reader(text.as_string()).Read(SplitDatetimeTemplate(pattern.as_string()));
}

// Seconds east of UTC; none if the template has no zone.
SqlResult<std::optional<int32_t>> ZoneOfFields(const Fields& f, std::string_view text) {
  if (!f.zone_hours.has_value() && !f.zone_minutes.has_value()) return std::optional<int32_t>();
  const int64_t hours = f.zone_hours.value_or(0);
  const int64_t minutes = f.zone_minutes.value_or(0);
  if (hours < 0 || hours > 15 || minutes < 0 || minutes > 59) return OutOfRange(text);
  return std::optional(static_cast<int32_t>(f.zone_sign * (hours * 3600 + minutes * 60)));
}

SqlResult<TypeId> TypeOfTemplate(const std::vector<TemplatePart>& parts) {
  constexpr Field kOfTime[] = {Field::kHalfDay,    Field::kFraction, Field::kHour12,
                               Field::kHour24,     Field::kMinute,   Field::kSecond,
                               Field::kSecondOfDay};
  constexpr Field kOfZone[] = {Field::kZoneHour, Field::kZoneMinute, Field::kOffset,
                               Field::kZoneName};
  bool date = false;
  bool time = false;
  bool zone = false;
  for (const TemplatePart& part : parts) {
    if (part.field == Field::kText &&
        part.name.find_first_not_of("-./,':; ") != std::string::npos) {
      return FormatError(StrCat("invalid datetime format separator: \"", part.name, "\""));
    }
    if (part.is_text() || part.field == Field::kFixed) continue;
    (std::ranges::count(kOfTime, part.field) > 0   ? time
     : std::ranges::count(kOfZone, part.field) > 0 ? zone
                                                   : date) = true;
  }
  if (time && date) return zone ? TypeId::kTimestampTz : TypeId::kTimestamp;
  if (time) return zone ? TypeId::kTimeTz : TypeId::kTime;
  if (date && !zone) return TypeId::kDate;
  return FormatError(date ? "datetime format is zoned but not timed"
                          : "datetime format is not dated and not timed");
}

}  // namespace

SqlResult<TemplateValue> ReadByStandardTemplate(std::string_view text, std::string_view pattern) {
  const std::vector<TemplatePart> parts = SplitDatetimeTemplate(pattern);
  TemplateValue value;
  ASSIGN_OR_RETURN(value.type, TypeOfTemplate(parts));
  ASSIGN_OR_RETURN(const Fields fields, Reader(text).ReadStandard(parts));
  ASSIGN_OR_RETURN(value.days, DaysOf(fields, text));
  ASSIGN_OR_RETURN(value.micros, MicrosOf(fields, text));
  ASSIGN_OR_RETURN(const std::optional<int32_t> east_s, ZoneOfFields(fields, text));
  value.east_s = east_s.value_or(0);
  const int64_t end = value.type == TypeId::kDate ? kDateEnd : kTimestampEnd / kMicrosPerDay;
  if (value.days < kDateMin || value.days >= end)
    return errors::DatetimeOutOfRange(value.type, text);
  return value;
}

SqlResult<Datum> kernels::TextToTimestamp(const Datum& text, const Datum& pattern,
                                          const FormatSettings& settings) {
  ASSIGN_OR_RETURN(const Fields fields, ReadFields(text, pattern));
  ASSIGN_OR_RETURN(const int64_t days, DaysOf(fields, text.as_string()));
  ASSIGN_OR_RETURN(const int64_t micros, MicrosOf(fields, text.as_string()));
  const __int128 local = static_cast<__int128>(days) * kMicrosPerDay + micros;
  if (local < kTimestampMin || local >= kTimestampEnd) {
    return errors::DatetimeOutOfRange(TypeId::kTimestamp);
  }
  ASSIGN_OR_RETURN(const Datum rounded,
                   ApplyTypmod(Type{TypeId::kTimestamp, fields.precision},
                               Datum::Int(static_cast<int64_t>(local)), CastContext::kExplicit));
  const int64_t timestamp = rounded.as_int();
  ASSIGN_OR_RETURN(const std::optional<int32_t> east_s, ZoneOfFields(fields, text.as_string()));
  if (!east_s.has_value()) return CheckedTimestamp(LocalToUtc(timestamp, settings.time_zone));
  return CheckedTimestamp(timestamp - *east_s * kMicrosPerSecond);
}

SqlResult<Datum> kernels::TextToDate(const Datum& text, const Datum& pattern) {
  ASSIGN_OR_RETURN(const Fields fields, ReadFields(text, pattern));
  ASSIGN_OR_RETURN(const int64_t days, DaysOf(fields, text.as_string()));
  RETURN_IF_ERROR(MicrosOf(fields, text.as_string()));
  if (!IsValidDate(days)) {
    return errors::DatetimeOutOfRange(TypeId::kDate, text.as_string());
  }
  return Datum::Int(days);
}

}  // namespace steno::sql
