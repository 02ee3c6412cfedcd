// Weeks, by days since 2000-01-01. An ISO week begins on Monday and belongs to the year that holds
// its Thursday.
#pragma once

#include <cstdint>

#include "sql/types/datetime/datetime.h"

namespace steno::sql {

// 0 is Sunday; 2000-01-01 was a Saturday.
inline int64_t DayOfWeek(int64_t days) {
  return ((days + 6) % 7 + 7) % 7;
}

// Monday of the ISO week that holds `days`.
inline int64_t WeekStart(int64_t days) {
  return days - (DayOfWeek(days) + 6) % 7;
}

// Monday of the first ISO week of `year`: the one that holds January 4.
inline int64_t IsoYearStart(int64_t year) {
  return WeekStart(DaysFromCivil(year, 1, 4));
}

struct IsoWeek {
  int64_t year;
  int64_t week;
};
inline IsoWeek IsoWeekOf(int64_t days) {
  const int64_t thursday = WeekStart(days) + 3;
  CivilTime t;
  CivilFromDays(thursday, &t);
  return {t.year, (thursday - DaysFromCivil(t.year, 1, 1)) / 7 + 1};
}

}  // namespace steno::sql
