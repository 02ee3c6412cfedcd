// The calendar and time zones.
#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "base/check.h"
#include "base/time_zones.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/datetime_parse.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

// Days from 0000-03-01 to 2000-01-01.
constexpr int64_t kEpochShiftDays = 730425;
constexpr int64_t kDaysPerEra = 146097;  // 400 years

int64_t FloorDivide(int64_t a, int64_t b) {
  return a / b - ((a % b != 0) && ((a < 0) != (b < 0)));
}

}  // namespace

bool IsLeapYear(int64_t year) {
  return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
}

int DaysInMonth(int64_t year, int month) {
  static constexpr std::array<int, 12> kDays = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  return kDays[static_cast<size_t>(month - 1)] + (month == 2 && IsLeapYear(year) ? 1 : 0);
}

// Years that begin in March put the leap day last, so that a month's first day is a linear formula.
int64_t DaysFromCivil(int64_t year, int month, int day) {
  const int64_t y = month <= 2 ? year - 1 : year;
  const int64_t era = FloorDivide(y, 400);
  const int64_t year_of_era = y - era * 400;
  const int64_t day_of_year = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1;
  const int64_t day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
  return era * kDaysPerEra + day_of_era - kEpochShiftDays;
}

void CivilFromDays(int64_t days, CivilTime* out) {
  const int64_t shifted = days + kEpochShiftDays;
  const int64_t era = FloorDivide(shifted, kDaysPerEra);
  const int64_t day_of_era = shifted - era * kDaysPerEra;
  const int64_t year_of_era =
      (day_of_era - day_of_era / 1460 + day_of_era / 36524 - day_of_era / 146096) / 365;
  const int64_t day_of_year =
      day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
  const int64_t m = (5 * day_of_year + 2) / 153;
  out->day = static_cast<int>(day_of_year - (153 * m + 2) / 5 + 1);
  out->month = static_cast<int>(m < 10 ? m + 3 : m - 9);
  out->year = year_of_era + era * 400 + (out->month <= 2 ? 1 : 0);
}

CivilTime CivilFromTimestamp(int64_t micros) {
  CivilTime t;
  const int64_t days = FloorDivide(micros, kMicrosPerDay);
  int64_t rest = micros - days * kMicrosPerDay;
  CivilFromDays(days, &t);
  t.micros = static_cast<int>(rest % kMicrosPerSecond);
  rest /= kMicrosPerSecond;
  t.second = static_cast<int>(rest % 60);
  t.minute = static_cast<int>(rest / 60 % 60);
  t.hour = static_cast<int>(rest / 3600);
  return t;
}

absl::Time ToAbslTime(int64_t timestamptz) {
  return absl::FromUnixSeconds(kPostgresEpochUnixSeconds) + absl::Microseconds(timestamptz);
}

int32_t ZoneOffsetAt(int64_t timestamptz, const TimeZone& zone) {
  if (const auto* fixed = std::get_if<FixedOffset>(&zone)) return fixed->east_s;
  if (const auto* rule = std::get_if<DaylightRule>(&zone)) {
    return rule->SeasonAt(FloorDivide(timestamptz, kMicrosPerSecond)).east_s;
  }
  return std::get<absl::TimeZone>(zone).At(ToAbslTime(timestamptz)).offset;
}

std::string ZoneAbbreviationAt(int64_t timestamptz, const TimeZone& zone) {
  if (zone == TimeZone()) return "UTC";
  std::string name;
  if (const auto* rule = std::get_if<DaylightRule>(&zone)) {
    name = rule->SeasonAt(FloorDivide(timestamptz, kMicrosPerSecond)).abbreviation;
  } else if (const auto* named = std::get_if<absl::TimeZone>(&zone)) {
    name = named->At(ToAbslTime(timestamptz)).zone_abbr;
  }
  if (!name.empty() && absl::ascii_isalpha(name[0])) return name;
  std::string offset;
  AppendZoneOffset(ZoneOffsetAt(timestamptz, zone), &offset);
  return offset;
}

int32_t ZoneOffsetOfLocal(int64_t local_timestamp, const TimeZone& zone) {
  if (const auto* fixed = std::get_if<FixedOffset>(&zone)) return fixed->east_s;
  if (const auto* rule = std::get_if<DaylightRule>(&zone)) {
    return rule->OffsetOfLocal(FloorDivide(local_timestamp, kMicrosPerSecond));
  }
  const absl::TimeZone& named = std::get<absl::TimeZone>(zone);
  const CivilTime t = CivilFromTimestamp(local_timestamp);
  const absl::CivilSecond civil(t.year, t.month, t.day, t.hour, t.minute, t.second);
  const absl::TimeZone::TimeInfo info = named.At(civil);
  // `pre` counts with the offset before the transition, `post` with the one after it.
  // MSK is an abbreviation whose meaning changed; in the gap it has its new one.
  const bool is_after =
      info.kind == absl::TimeZone::TimeInfo::REPEATED ||
      (info.kind == absl::TimeZone::TimeInfo::SKIPPED && named == MoscowStandardTime());
  const absl::Time moment = is_after ? info.post : info.pre;
  return static_cast<int32_t>((absl::UTCTimeZone().At(civil).pre - moment) / absl::Seconds(1));
}

int64_t LocalToUtc(int64_t local_timestamp, const TimeZone& zone) {
  return local_timestamp - ZoneOffsetOfLocal(local_timestamp, zone) * kMicrosPerSecond;
}

int64_t UtcToLocal(int64_t timestamptz, const TimeZone& zone) {
  return timestamptz + ZoneOffsetAt(timestamptz, zone) * kMicrosPerSecond;
}

namespace {

// POSIX without rules for summer: "<+05:30>-05:30", "FOO+3"; the number lies west of Greenwich.
std::optional<TimeZone> PosixTimeZone(std::string_view name) {
  size_t end = 0;
  if (name.starts_with('<')) {
    end = name.find('>');
    if (end == std::string_view::npos) return std::nullopt;
    ++end;
  } else {
    while (end < name.size() && absl::ascii_isalpha(name[end])) ++end;
  }
  if (end < 3 || end == name.size()) return std::nullopt;
  std::string offset(name.substr(end));
  if (absl::ascii_isdigit(offset[0])) offset.insert(0, "+");
  int32_t west_s;
  if (internal::ParseZoneOffset(offset, &west_s) != internal::DatetimeError::kNone) {
    return std::nullopt;
  }
  return FixedOffset{-west_s};
}

}  // namespace

std::optional<TimeZone> FindTimeZone(std::string_view name) {
  const std::string lower = AsciiLower(name);
  if (lower == "utc" || lower == "gmt" || lower == "z" || lower == "zulu") {
    return TimeZone();
  }
  int32_t east_s;
  if (!lower.empty() && (lower[0] == '+' || lower[0] == '-' || absl::ascii_isdigit(lower[0]))) {
    // As in SET TIME ZONE and AT TIME ZONE, a bare offset is POSIX: positive lies west of
    // Greenwich.
    const std::string offset = absl::ascii_isdigit(lower[0]) ? "+" + lower : lower;
    if (internal::ParseZoneOffset(offset, &east_s) != internal::DatetimeError::kNone) {
      return std::nullopt;
    }
    return FixedOffset{-east_s};
  }
  if (lower == "msk") return MoscowStandardTime();
  if (const std::optional<int32_t> offset = internal::ZoneAbbreviation(lower)) {
    return FixedOffset{*offset};
  }
  if (auto zone = PosixTimeZone(name)) return zone;
  if (const auto zone = LoadNamedTimeZone(name)) return *zone;
  return DaylightRule::Parse(name);
}

std::optional<TimeZone> FindSessionTimeZone(std::string_view name) {
  // UTC stays a fixed offset, which is faster.
  if (AsciiLower(name) == "utc") return TimeZone();
  if (const auto named = LoadNamedTimeZone(name)) return *named;
  return FindTimeZone(name);
}

}  // namespace steno::sql
