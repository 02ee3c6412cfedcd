// to_char() of dates, times and intervals.
#include <fmt/format.h>

#include <optional>

#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/datetime_template.h"
#include "sql/types/datetime/iso_week.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using Field = TemplatePart::Field;

constexpr std::string_view kMonths[] = {"January",   "February", "March",    "April",
                                        "May",       "June",     "July",     "August",
                                        "September", "October",  "November", "December"};
constexpr std::string_view kDays[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                      "Thursday", "Friday", "Saturday"};

struct Zone {
  std::string name;
  int32_t east_s = 0;
};

// A moment or a length of time by its fields.
struct Moment {
  bool is_interval = false;
  int64_t year = 0;  // astronomical
  int64_t month = 0;
  int64_t day = 0;
  int64_t hour = 0;
  int64_t minute = 0;
  int64_t second = 0;
  int64_t micros = 0;
  int64_t days = 0;  // since 2000-01-01; none of an interval
  std::optional<Zone> zone;
};

class Printer {
 public:
  explicit Printer(const Moment& moment) : moment_(moment) {}

  SqlResult<std::string> Print(const std::vector<TemplatePart>& parts) {
    for (const TemplatePart& part : parts) {
      if (part.is_text()) {
        out_ += part.name;
        continue;
      }
      if (moment_.is_interval && NeedsDate(part.field)) {
        return errors::Make(sqlstate::kInvalidDatetimeFormat,
                            "invalid format specification for an interval value")
            .WithHint("Intervals are not tied to specific calendar dates.");
      }
      Print(part);
    }
    return std::move(out_);
  }

 private:
  static bool NeedsDate(TemplatePart::Field field) {
    switch (field) {
      case Field::kEra:
      case Field::kDayName:
      case Field::kDayOfWeek:
      case Field::kIsoDayOfWeek:
      case Field::kIsoDayOfYear:
      case Field::kIsoWeek:
      case Field::kIsoYear:
      case Field::kJulianDay:
      case Field::kMonthName:
      case Field::kOffset:
      case Field::kZoneHour:
      case Field::kZoneMinute:
      case Field::kZoneName:
        return true;
      default:
        return false;
    }
  }

  void Number(const TemplatePart& part, int64_t value, int digits) {
    const int width = part.fill ? 0 : digits + (value < 0 ? 1 : 0);
    out_ += fmt::format("{:0{}}", value, width);
    if (!part.ordinal) return;
    const std::string_view suffix = OrdinalSuffix(value);
    out_ += part.small_ordinal ? std::string(suffix) : AsciiUpper(suffix);
  }

  void Name(const TemplatePart& part, std::string_view name, int width) {
    const std::string text = part.letters == TemplatePart::Case::kUpper   ? AsciiUpper(name)
                             : part.letters == TemplatePart::Case::kLower ? AsciiLower(name)
                                                                          : std::string(name);
    out_ += fmt::format("{:<{}}", text, part.fill || part.localized ? 0 : width);
  }

  // Names and short names share a field.
  void CalendarName(const TemplatePart& part, std::string_view name) {
    const auto digits = static_cast<size_t>(part.digits);
    Name(part, name.substr(0, digits), part.digits);
  }

  // Before Christ there is no year zero.
  int64_t ShownYear(int64_t year) const {
    return moment_.is_interval || year > 0 ? year : 1 - year;
  }
  void Year(const TemplatePart& part, int64_t year) {
    int64_t shown = ShownYear(year);
    int64_t unit = 1;
    for (int i = 0; i < part.digits; ++i) unit *= 10;
    if (part.digits < 4) shown %= unit;
    Number(part, shown, part.digits);
  }

  int64_t Century() const {
    const int64_t year = moment_.year;
    if (moment_.is_interval) return year / 100;
    return year > 0 ? (year - 1) / 100 + 1 : year / 100 - 1;
  }

  int64_t DayOfYear() const {
    if (moment_.is_interval) return (moment_.year * 12 + moment_.month) * 30 + moment_.day;
    return moment_.days - DaysFromCivil(moment_.year, 1, 1) + 1;
  }

  void Fraction(const TemplatePart& part) {
    int64_t unit = 1;
    for (int i = part.digits; i < 6; ++i) unit *= 10;
    TemplatePart whole = part;
    whole.fill = false;
    Number(whole, moment_.micros / unit, part.digits);
  }

  void Print(const TemplatePart& part) {
    const Moment& m = moment_;
    switch (part.field) {
      case Field::kText:
      case Field::kQuoted:
      case Field::kFixed:
        return;
      case Field::kEra:
        return Marker(part, m.year > 0 ? "AD" : "BC");
      case Field::kHalfDay:
        return Marker(part, m.hour % 24 >= 12 ? "PM" : "AM");
      case Field::kCentury:
        return Number(part, Century(), 2);
      case Field::kDayName:
        return CalendarName(part, kDays[DayOfWeek(m.days)]);
      case Field::kDayOfWeek:
        return Number(part, DayOfWeek(m.days) + 1, 1);
      case Field::kDay:
        return Number(part, m.day, 2);
      case Field::kDayOfYear:
        return Number(part, DayOfYear(), 3);
      case Field::kFraction:
        return Fraction(part);
      case Field::kHour12:
        return Number(part, m.hour % 12 == 0 ? 12 : m.hour % 12, 2);
      case Field::kHour24:
        return Number(part, m.hour, 2);
      case Field::kIsoDayOfWeek:
        return Number(part, DayOfWeek(m.days) == 0 ? 7 : DayOfWeek(m.days), 1);
      case Field::kIsoDayOfYear:
        return Number(part, m.days - IsoYearStart(IsoWeekOf(m.days).year) + 1, 3);
      case Field::kIsoWeek:
        return Number(part, IsoWeekOf(m.days).week, 2);
      case Field::kIsoYear:
        return Year(part, IsoWeekOf(m.days).year);
      case Field::kJulianDay:
        return Number(part, m.days - kDateMin, 0);
      case Field::kMinute:
        return Number(part, m.minute, 2);
      case Field::kMonthName:
        return CalendarName(part, kMonths[m.month - 1]);
      case Field::kMonth:
        return Number(part, m.month, 2);
      case Field::kRomanMonth:
        return RomanMonth(part, m.year, m.month);
      case Field::kQuarter:
        if (m.month > 0) Number(part, (m.month - 1) / 3 + 1, 1);
        return;
      case Field::kSecondOfDay:
        return Number(part, m.hour * 3600 + m.minute * 60 + m.second, 0);
      case Field::kSecond:
        return Number(part, m.second, 2);
      case Field::kWeek:
        return Number(part, (DayOfYear() - 1) / 7 + 1, 2);
      case Field::kWeekOfMonth:
        return Number(part, (m.day - 1) / 7 + 1, 1);
      case Field::kYear:
        return Year(part, m.year);
      case Field::kYearWithComma:
        out_ += fmt::format("{},{:03}", ShownYear(m.year) / 1000, ShownYear(m.year) % 1000);
        return;
      case Field::kOffset:
      case Field::kZoneHour:
      case Field::kZoneMinute:
      case Field::kZoneName:
        return ZoneField(part);
    }
  }

  // An interval may have negative months, or whole years alone.
  void RomanMonth(const TemplatePart& part, int64_t year, int64_t month) {
    if (month == 0 && year == 0) return;
    if (month <= 0) month = month < 0 ? 13 + month : year > 0 ? 12 : 1;
    Name(part, RomanNumeral(static_cast<int>(month)), 4);
  }

  // "AM", "a.m."
  void Marker(const TemplatePart& part, std::string_view letters) {
    std::string text(letters);
    if (part.digits == 4) text = StrCat(letters[0], '.', letters[1], '.');
    out_ += part.letters == TemplatePart::Case::kLower ? AsciiLower(text) : text;
  }

  void ZoneField(const TemplatePart& part) {
    const Zone zone = moment_.zone.value_or(Zone());
    const int32_t minutes = std::abs(zone.east_s) / 60;
    const char sign = zone.east_s < 0 ? '-' : '+';
    if (part.field == Field::kZoneName) {
      out_ += part.letters == TemplatePart::Case::kLower ? AsciiLower(zone.name) : zone.name;
    } else if (part.field == Field::kZoneMinute) {
      out_ += fmt::format("{:02}", minutes % 60);
    } else {
      const bool short_hour = part.field == Field::kOffset && part.fill;
      out_ += fmt::format("{}{:0{}}", sign, minutes / 60, short_hour ? 1 : 2);
      if (part.field == Field::kOffset && minutes % 60 != 0) {
        out_ += fmt::format(":{:02}", minutes % 60);
      }
    }
  }

  const Moment& moment_;
  std::string out_;
};

Moment FromTimestamp(int64_t local) {
  const CivilTime t = CivilFromTimestamp(local);
  return {.year = t.year,
          .month = t.month,
          .day = t.day,
          .hour = t.hour,
          .minute = t.minute,
          .second = t.second,
          .micros = t.micros,
          .days = DaysFromCivil(t.year, t.month, t.day)};
}

Moment FromTimestampTz(int64_t utc, const TimeZone& zone) {
  const int32_t east_s = ZoneOffsetAt(utc, zone);
  Moment moment = FromTimestamp(utc + east_s * kMicrosPerSecond);
  moment.zone = Zone{ZoneAbbreviationAt(utc, zone), east_s};
  return moment;
}

Moment FromInterval(const Interval& interval) {
  return {.is_interval = true,
          .year = interval.months / 12,
          .month = interval.months % 12,
          .day = interval.days,
          .hour = interval.micros / kMicrosPerHour,
          .minute = interval.micros / kMicrosPerMinute % 60,
          .second = interval.micros / kMicrosPerSecond % 60,
          .micros = interval.micros % kMicrosPerSecond};
}

}  // namespace

SqlResult<Datum> kernels::DatetimeToChar(TypeId type, const Datum& value, const Datum& pattern,
                                         const FormatSettings& settings) {
  if (pattern.as_string().empty()) return Datum::Null();
  Moment moment;
  if (type == TypeId::kInterval) {
    moment = FromInterval(value.as_interval());
  } else if (!IsFiniteTimestamp(value.as_int())) {
    return Datum::Null();
  } else {
    moment = type == TypeId::kTimestampTz ? FromTimestampTz(value.as_int(), settings.time_zone)
                                          : FromTimestamp(value.as_int());
  }
  ASSIGN_OR_RETURN(const std::string text,
                   Printer(moment).Print(SplitDatetimeTemplate(pattern.as_string())));
  return Datum::String(text);
}

}  // namespace steno::sql
