// DaylightRule: a POSIX time zone with daylight saving time, such as "CET-1CEST,M3.5.0,M10.5.0/3".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace steno::sql {

struct DaylightRule {
  struct Season {
    std::string abbreviation;
    int32_t east_s = 0;
    friend bool operator==(const Season&, const Season&) = default;
  };

  // The yearly start of a season, in the local time of the other one.
  struct Change {
    enum class Form : uint8_t {
      kDayOfYear,        // n: from 0
      kDayOfCommonYear,  // Jn: from 1, not counting February 29
      kWeekdayOfMonth,   // Mm.w.d: from 0 for Sunday; week 5 is the last
    };
    Form form = Form::kDayOfYear;
    int month = 0;
    int week = 0;
    int day = 0;
    int32_t time_s = 0;  // since midnight; up to a week in either direction
    friend bool operator==(const Change&, const Change&) = default;
  };

  // Ignores case. Without dates, daylight saving time is that of the United States.
  // Returns nullopt if the text is malformed, or if its changes overtake each other.
  static std::optional<DaylightRule> Parse(std::string_view text);

  // Both take seconds since 2000-01-01.
  const Season& SeasonAt(int64_t utc_s) const;
  int32_t OffsetOfLocal(int64_t local_s) const;

  friend bool operator==(const DaylightRule&, const DaylightRule&) = default;

  Season standard;
  Season daylight;
  Change start;
  Change end;
};

}  // namespace steno::sql
