// extract and date_trunc.
#include <string>

#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/datetime/iso_week.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/text_util.h"
#include "sql/types/values.h"

namespace steno::sql::kernels {
namespace {

enum class ExtractField {
  kMicroseconds,
  kMilliseconds,
  kSecond,
  kMinute,
  kHour,
  kDay,
  kWeek,
  kMonth,
  kQuarter,
  kYear,
  kDecade,
  kCentury,
  kMillennium,
  kEpoch,
  kDow,
  kIsodow,
  kDoy,
  kIsoyear,
  kJulian,
  kTimezone,
  kTimezoneHour,
  kTimezoneMinute,
};

std::optional<ExtractField> FieldByName(std::string_view text) {
  static constexpr std::pair<std::string_view, ExtractField> kFields[] = {
      {"microseconds", ExtractField::kMicroseconds},
      {"microsecond", ExtractField::kMicroseconds},
      {"us", ExtractField::kMicroseconds},
      {"usec", ExtractField::kMicroseconds},
      {"usecs", ExtractField::kMicroseconds},
      {"msecs", ExtractField::kMilliseconds},
      {"milliseconds", ExtractField::kMilliseconds},
      {"millisecond", ExtractField::kMilliseconds},
      {"ms", ExtractField::kMilliseconds},
      {"msec", ExtractField::kMilliseconds},
      {"second", ExtractField::kSecond},
      {"seconds", ExtractField::kSecond},
      {"sec", ExtractField::kSecond},
      {"secs", ExtractField::kSecond},
      {"s", ExtractField::kSecond},
      {"minute", ExtractField::kMinute},
      {"minutes", ExtractField::kMinute},
      {"min", ExtractField::kMinute},
      {"mins", ExtractField::kMinute},
      {"m", ExtractField::kMinute},
      {"hour", ExtractField::kHour},
      {"hours", ExtractField::kHour},
      {"h", ExtractField::kHour},
      {"hr", ExtractField::kHour},
      {"hrs", ExtractField::kHour},
      {"day", ExtractField::kDay},
      {"days", ExtractField::kDay},
      {"d", ExtractField::kDay},
      {"week", ExtractField::kWeek},
      {"weeks", ExtractField::kWeek},
      {"w", ExtractField::kWeek},
      {"month", ExtractField::kMonth},
      {"months", ExtractField::kMonth},
      {"mon", ExtractField::kMonth},
      {"mons", ExtractField::kMonth},
      {"quarter", ExtractField::kQuarter},
      {"qtr", ExtractField::kQuarter},
      {"year", ExtractField::kYear},
      {"years", ExtractField::kYear},
      {"y", ExtractField::kYear},
      {"yr", ExtractField::kYear},
      {"yrs", ExtractField::kYear},
      {"decade", ExtractField::kDecade},
      {"decades", ExtractField::kDecade},
      {"dec", ExtractField::kDecade},
      {"century", ExtractField::kCentury},
      {"centuries", ExtractField::kCentury},
      {"c", ExtractField::kCentury},
      {"cent", ExtractField::kCentury},
      {"millennium", ExtractField::kMillennium},
      {"millennia", ExtractField::kMillennium},
      {"mil", ExtractField::kMillennium},
      {"mils", ExtractField::kMillennium},
      {"epoch", ExtractField::kEpoch},
      {"dow", ExtractField::kDow},
      {"isodow", ExtractField::kIsodow},
      {"doy", ExtractField::kDoy},
      {"isoyear", ExtractField::kIsoyear},
      {"julian", ExtractField::kJulian},
      {"j", ExtractField::kJulian},
      {"jd", ExtractField::kJulian},
      {"timezone", ExtractField::kTimezone},
      {"timezone_h", ExtractField::kTimezoneHour},
      {"timezone_hour", ExtractField::kTimezoneHour},
      {"timezone_m", ExtractField::kTimezoneMinute},
      {"timezone_minute", ExtractField::kTimezoneMinute}};
  const std::string lower = AsciiLower(text);
  for (const auto& [name, field] : kFields) {
    if (name == lower) return field;
  }
  return std::nullopt;
}

// A moment such as the epoch is no unit to cut to.
std::optional<ExtractField> TruncUnit(std::string_view text) {
  const std::optional<ExtractField> field = FieldByName(text);
  return field == ExtractField::kEpoch ? std::nullopt : field;
}

SqlError NotRecognized(TypeId type, std::string_view unit) {
  return errors::InvalidParameterValue(
      StrCat("unit \"", AsciiLower(unit), "\" not recognized for type ", FormatType(type)));
}
SqlError NotSupported(TypeId type, std::string_view unit) {
  return errors::FeatureNotSupported(
      StrCat("unit \"", AsciiLower(unit), "\" not supported for type ", FormatType(type)));
}

int64_t FloorOfQuotient(int64_t a, int64_t b) {
  return a / b - ((a % b != 0) && ((a < 0) != (b < 0)));
}

// Years before Christ count as negative, without a year zero.
int64_t ShownYear(int64_t year) {
  return year > 0 ? year : year - 1;
}
int64_t CenturyOf(int64_t year, int64_t length) {
  return year > 0 ? (year + length - 1) / length : -((length - 1 - (year - 1)) / length);
}

Datum IntValue(int64_t v) {
  return Datum::FromNumeric(Numeric(v));
}
Datum SecondsValue(int64_t micros) {
  return Datum::FromNumeric(Numeric(micros, 6));
}

// Fields of the time of day, shared by all types that have one.
std::optional<Datum> TimeField(ExtractField field, int64_t micros) {
  const int64_t second_micros = micros % kMicrosPerMinute;
  switch (field) {
    case ExtractField::kMicroseconds:
      return IntValue(second_micros);
    case ExtractField::kMilliseconds:
      return Datum::FromNumeric(Numeric(second_micros, 3));
    case ExtractField::kSecond:
      return SecondsValue(second_micros);
    case ExtractField::kMinute:
      return IntValue(micros / kMicrosPerMinute % 60);
    case ExtractField::kHour:
      return IntValue(micros / kMicrosPerHour);
    default:
      return std::nullopt;
  }
}

std::optional<Datum> ZoneField(ExtractField field, int32_t east_s) {
  switch (field) {
    case ExtractField::kTimezone:
      return IntValue(east_s);
    case ExtractField::kTimezoneHour:
      return IntValue(east_s / 3600);
    case ExtractField::kTimezoneMinute:
      return IntValue(east_s / 60 % 60);
    default:
      return std::nullopt;
  }
}

std::optional<Datum> DateField(ExtractField field, int64_t days) {
  CivilTime t;
  CivilFromDays(days, &t);
  switch (field) {
    case ExtractField::kDay:
      return IntValue(t.day);
    case ExtractField::kWeek:
      return IntValue(IsoWeekOf(days).week);
    case ExtractField::kMonth:
      return IntValue(t.month);
    case ExtractField::kQuarter:
      return IntValue((t.month - 1) / 3 + 1);
    case ExtractField::kYear:
      return IntValue(ShownYear(t.year));
    case ExtractField::kDecade:
      return IntValue(FloorOfQuotient(t.year, 10));
    case ExtractField::kCentury:
      return IntValue(CenturyOf(t.year, 100));
    case ExtractField::kMillennium:
      return IntValue(CenturyOf(t.year, 1000));
    case ExtractField::kDow:
      return IntValue(DayOfWeek(days));
    case ExtractField::kIsodow:
      return IntValue((DayOfWeek(days) + 6) % 7 + 1);
    case ExtractField::kDoy:
      return IntValue(days - DaysFromCivil(t.year, 1, 1) + 1);
    case ExtractField::kIsoyear:
      return IntValue(ShownYear(IsoWeekOf(days).year));
    default:
      return std::nullopt;
  }
}

constexpr int64_t kJulianOfEpoch = 2451545;

SqlResult<Datum> JulianOf(int64_t local) {
  const int64_t days = FloorOfQuotient(local, kMicrosPerDay);
  ASSIGN_OR_RETURN(const Numeric fraction,
                   Numeric::Divide(Numeric(local - days * kMicrosPerDay), Numeric(kMicrosPerDay)));
  ASSIGN_OR_RETURN(Numeric julian, Numeric::Add(Numeric(days + kJulianOfEpoch), fraction));
  return Datum::FromNumeric(std::move(julian));
}

bool IsMonotonic(ExtractField field) {
  switch (field) {
    case ExtractField::kYear:
    case ExtractField::kDecade:
    case ExtractField::kCentury:
    case ExtractField::kMillennium:
    case ExtractField::kJulian:
    case ExtractField::kIsoyear:
    case ExtractField::kEpoch:
      return true;
    default:
      return false;
  }
}

// The field of an infinite value: infinite where it grows with time, else NULL.
Datum InfiniteField(ExtractField field, bool negative) {
  return IsMonotonic(field) ? Datum::FromNumeric(Numeric::Infinity(negative)) : Datum();
}

bool IsTimeUnit(ExtractField field) {
  return field <= ExtractField::kHour;
}
bool IsZoneUnit(ExtractField field) {
  return field >= ExtractField::kTimezone;
}

SqlResult<Datum> FromDate(ExtractField field, int64_t days, std::string_view name) {
  if (IsTimeUnit(field) || IsZoneUnit(field)) return NotSupported(TypeId::kDate, name);
  if (!IsFiniteDate(days)) return InfiniteField(field, days == kDateNegInfinity);
  if (field == ExtractField::kEpoch) {
    return IntValue(days * 86400 + kPostgresEpochUnixSeconds);
  }
  if (field == ExtractField::kJulian) return IntValue(days + kJulianOfEpoch);
  return *DateField(field, days);
}

SqlResult<Datum> ExtractFromTimestamp(TypeId type, ExtractField field, int64_t value,
                                      std::string_view name, const FormatSettings& settings) {
  const bool zoned = type == TypeId::kTimestampTz;
  if (IsZoneUnit(field) && !zoned) return NotSupported(type, name);
  if (!IsFiniteTimestamp(value)) return InfiniteField(field, value == kTimestampNegInfinity);
  if (field == ExtractField::kEpoch) {
    ASSIGN_OR_RETURN(Numeric epoch,
                     Numeric::Add(Numeric(value, 6), Numeric(kPostgresEpochUnixSeconds)));
    return Datum::FromNumeric(std::move(epoch));
  }
  const int32_t offset = zoned ? ZoneOffsetAt(value, settings.time_zone) : 0;
  const int64_t local = value + offset * kMicrosPerSecond;
  if (std::optional<Datum> zone = ZoneField(field, offset)) return *zone;
  if (field == ExtractField::kJulian) return JulianOf(local);
  const int64_t days = FloorOfQuotient(local, kMicrosPerDay);
  if (std::optional<Datum> time = TimeField(field, local - days * kMicrosPerDay)) return *time;
  return *DateField(field, days);
}

SqlResult<Datum> ExtractFromInterval(ExtractField field, const Interval& v, std::string_view name) {
  const int64_t years = v.months / 12;
  switch (field) {
    case ExtractField::kDay:
      return IntValue(v.days);
    case ExtractField::kMonth:
      return IntValue(v.months % 12);
    case ExtractField::kQuarter:
      return IntValue(v.months % 12 / 3 + 1);
    case ExtractField::kYear:
      return IntValue(years);
    case ExtractField::kDecade:
      return IntValue(years / 10);
    case ExtractField::kCentury:
      return IntValue(years / 100);
    case ExtractField::kMillennium:
      return IntValue(years / 1000);
    case ExtractField::kEpoch: {
      // A year has 365.25 days here, a month 30.
      const int64_t seconds =
          years * 31557600 + (v.months % 12) * int64_t{30 * 86400} + v.days * int64_t{86400};
      ASSIGN_OR_RETURN(Numeric epoch, Numeric::Add(Numeric(v.micros, 6), Numeric(seconds)));
      return Datum::FromNumeric(std::move(epoch));
    }
    default:
      break;
  }
  if (std::optional<Datum> time = TimeField(field, v.micros)) return *time;
  return NotSupported(TypeId::kInterval, name);
}

SqlResult<Datum> FromTime(TypeId type, ExtractField field, const Datum& value,
                          std::string_view name) {
  const bool zoned = type == TypeId::kTimeTz;
  const int64_t micros = zoned ? value.timetz_micros() : value.as_int();
  if (field == ExtractField::kEpoch) {
    return SecondsValue(micros + (zoned ? value.timetz_zone_west_s() * kMicrosPerSecond : 0));
  }
  if (std::optional<Datum> time = TimeField(field, micros)) return *time;
  if (zoned) {
    if (std::optional<Datum> zone = ZoneField(field, -value.timetz_zone_west_s())) return *zone;
  }
  return NotSupported(type, name);
}

// The start of the unit that holds `local`; nullopt where the unit cannot be cut to.
std::optional<int64_t> TruncateLocal(ExtractField unit, int64_t local) {
  const auto floor_to = [&](int64_t size) { return FloorOfQuotient(local, size) * size; };
  const int64_t days = FloorOfQuotient(local, kMicrosPerDay);
  CivilTime t;
  CivilFromDays(days, &t);
  const auto year_start = [](int64_t year) { return DaysFromCivil(year, 1, 1) * kMicrosPerDay; };
  switch (unit) {
    case ExtractField::kMicroseconds:
      return local;
    case ExtractField::kMilliseconds:
      return floor_to(1000);
    case ExtractField::kSecond:
      return floor_to(kMicrosPerSecond);
    case ExtractField::kMinute:
      return floor_to(kMicrosPerMinute);
    case ExtractField::kHour:
      return floor_to(kMicrosPerHour);
    case ExtractField::kDay:
      return days * kMicrosPerDay;
    case ExtractField::kWeek:
      return WeekStart(days) * kMicrosPerDay;
    case ExtractField::kMonth:
      return DaysFromCivil(t.year, t.month, 1) * kMicrosPerDay;
    case ExtractField::kQuarter:
      return DaysFromCivil(t.year, (t.month - 1) / 3 * 3 + 1, 1) * kMicrosPerDay;
    case ExtractField::kYear:
      return year_start(t.year);
    case ExtractField::kDecade:
      return year_start(FloorOfQuotient(t.year, 10) * 10);
    case ExtractField::kCentury:
      return year_start(FloorOfQuotient(t.year - 1, 100) * 100 + 1);
    case ExtractField::kMillennium:
      return year_start(FloorOfQuotient(t.year - 1, 1000) * 1000 + 1);
    default:
      return std::nullopt;
  }
}

}  // namespace

SqlResult<Datum> Extract(TypeId type, const Datum& field, const Datum& value,
                         const FormatSettings& settings) {
  const std::string_view name = field.as_string();
  const std::optional<ExtractField> unit = FieldByName(name);
  if (!unit.has_value()) return NotRecognized(type, name);
  switch (type) {
    case TypeId::kDate:
      return FromDate(*unit, value.as_int(), name);
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      return ExtractFromTimestamp(type, *unit, value.as_int(), name, settings);
    case TypeId::kInterval:
      return ExtractFromInterval(*unit, value.as_interval(), name);
    default:
      return FromTime(type, *unit, value, name);
  }
}

SqlResult<Datum> DateTrunc(const Datum& unit, const Datum& timestamp) {
  constexpr TypeId kType = TypeId::kTimestamp;
  if (!IsFiniteTimestamp(timestamp.as_int())) return timestamp;  // whatever the unit
  const std::optional<ExtractField> field = TruncUnit(unit.as_string());
  if (!field.has_value()) return NotRecognized(kType, unit.as_string());
  const std::optional<int64_t> cut = TruncateLocal(*field, timestamp.as_int());
  if (!cut.has_value()) return NotSupported(kType, unit.as_string());
  return CheckedTimestamp(*cut);
}

SqlResult<Datum> DateTruncTz(const Datum& unit, const Datum& timestamp,
                             const FormatSettings& settings) {
  constexpr TypeId kType = TypeId::kTimestampTz;
  const int64_t value = timestamp.as_int();
  if (!IsFiniteTimestamp(value)) return timestamp;
  const std::optional<ExtractField> field = TruncUnit(unit.as_string());
  if (!field.has_value()) return NotRecognized(kType, unit.as_string());
  const int32_t offset = ZoneOffsetAt(value, settings.time_zone);
  const std::optional<int64_t> cut = TruncateLocal(*field, value + offset * kMicrosPerSecond);
  if (!cut.has_value()) return NotSupported(kType, unit.as_string());
  // Below a day the offset stays; a day or more may begin under another one.
  if (IsTimeUnit(*field)) return CheckedTimestamp(*cut - offset * kMicrosPerSecond);
  return CheckedTimestamp(LocalToUtc(*cut, settings.time_zone));
}

SqlResult<Datum> DateTruncInterval(const Datum& unit, const Datum& interval) {
  constexpr TypeId kType = TypeId::kInterval;
  const std::optional<ExtractField> field = TruncUnit(unit.as_string());
  if (!field.has_value()) return NotRecognized(kType, unit.as_string());
  Interval v = interval.as_interval();
  const auto cut_months = [&](int32_t months) {
    v.months = v.months / months * months;
    v.days = 0;
    v.micros = 0;
  };
  const auto cut_micros = [&](int64_t micros) { v.micros = v.micros / micros * micros; };
  switch (*field) {
    case ExtractField::kMillennium:
      cut_months(12000);
      break;
    case ExtractField::kCentury:
      cut_months(1200);
      break;
    case ExtractField::kDecade:
      cut_months(120);
      break;
    case ExtractField::kYear:
      cut_months(12);
      break;
    case ExtractField::kQuarter:
      cut_months(3);
      break;
    case ExtractField::kMonth:
      cut_months(1);
      break;
    case ExtractField::kDay:
      v.micros = 0;
      break;
    case ExtractField::kHour:
      cut_micros(kMicrosPerHour);
      break;
    case ExtractField::kMinute:
      cut_micros(kMicrosPerMinute);
      break;
    case ExtractField::kSecond:
      cut_micros(kMicrosPerSecond);
      break;
    case ExtractField::kMilliseconds:
      cut_micros(1000);
      break;
    case ExtractField::kMicroseconds:
      break;
    case ExtractField::kWeek:
      return NotSupported(kType, unit.as_string())
          .WithDetail("Months usually have fractional weeks.");
    default:
      return NotSupported(kType, unit.as_string());
  }
  return Datum::FromInterval(v);
}

}  // namespace steno::sql::kernels
