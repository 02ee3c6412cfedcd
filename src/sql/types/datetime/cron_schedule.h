// CronSchedule: when a job of pg_cron is due. Times are seconds since 1970, and fields are in UTC.
//
//   "*/15 9-17 * * mon-fri"   minute, hour, day of the month ("$" is the last), month, weekday
//   "@daily"                  also @hourly, @midnight, @weekly, @monthly, @yearly, @annually
//   "10 seconds"              the multiples of 1 to 59 seconds
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

class CronSchedule {
 public:
  // 22023 if it is invalid, 0A000 for @reboot.
  static SqlResult<CronSchedule> Parse(std::string_view text);

  // Returns the first tick later than `after_s`, or nullopt if there is none, as on 30 February.
  std::optional<int64_t> NextTick(int64_t after_s) const;

 private:
  CronSchedule() = default;
  static std::optional<CronSchedule> ParseFields(std::string_view text);
  bool HasDay(int day, int weekday, bool is_last) const;

  int interval_s_ = 0;  // if it is not 0, the other members are unused
  // Bit n stands for the value n. Sunday is 0.
  uint64_t minutes_ = 0;
  uint64_t hours_ = 0;
  uint64_t days_ = 0;
  uint64_t months_ = 0;
  uint64_t weekdays_ = 0;
  bool last_day_ = false;
  // As in cron, either field of the day may match if neither begins with a star.
  bool either_day_ = false;
};

}  // namespace steno::sql
