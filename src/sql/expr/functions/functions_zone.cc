// AT TIME ZONE with a distance from UTC in place of a name, and of times of day; cron schedules.
#include <optional>

#include "sql/expr/function_lists.h"
#include "sql/types/datetime/cron_schedule.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/epoch.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using enum TypeId;

// Microseconds east of UTC; nothing: the failure is noted in the frame.
std::optional<int64_t> EastOfUtc(CallFrame& f) {
  const Interval& distance = f.arg(0).as_interval();
  if (distance.months == 0 && distance.days == 0) return distance.micros;
  const std::string text = *TextOut(Type{kInterval}, f.arg(0));
  f.Fail(errors::InvalidParameterValue("interval time zone \"" + text +
                                       "\" must not include months or days"));
  return std::nullopt;
}

template <TypeId kResult>
Datum Shift(int64_t moment, __int128 by, CallFrame& f) {
  if (!IsFiniteTimestamp(moment)) return Datum::Int(moment);
  const auto shifted = static_cast<int64_t>(moment + by);
  if (shifted != moment + by || !IsValidTimestamp(shifted)) {
    return f.Fail(errors::DatetimeOutOfRange(kResult));
  }
  return Datum::Int(shifted);
}
Datum TimestampAtDistance(CallFrame& f) {
  const std::optional<int64_t> east = EastOfUtc(f);
  return east.has_value() ? Shift<kTimestampTz>(f.arg(1).as_int(), -__int128{*east}, f)
                          : Datum::Null();
}
Datum TimestampTzAtDistance(CallFrame& f) {
  const std::optional<int64_t> east = EastOfUtc(f);
  return east.has_value() ? Shift<kTimestamp>(f.arg(1).as_int(), *east, f) : Datum::Null();
}

// The same moment of any day, as a clock shows it that is `east_s` seconds ahead of UTC.
Datum TimeOfDayAt(const Datum& time, int64_t east_s) {
  const int64_t utc = time.timetz_micros() + time.timetz_zone_west_s() * kMicrosPerSecond;
  int64_t local = (utc + east_s * kMicrosPerSecond) % kMicrosPerDay;
  if (local < 0) local += kMicrosPerDay;
  return Datum::TimeTz(local, static_cast<int32_t>(-east_s));
}
Datum TimeAtDistance(CallFrame& f) {
  const std::optional<int64_t> east = EastOfUtc(f);
  if (!east.has_value()) return Datum::Null();
  // The limit of the type's input: a value beyond it could not be read again.
  constexpr int64_t kZoneLimitS = int64_t{16} * 3600;
  const int64_t east_s = *east / kMicrosPerSecond;
  if (east_s <= -kZoneLimitS || east_s >= kZoneLimitS) {
    return f.Fail(errors::Make(sqlstate::kInvalidTimeZoneDisplacement,
                               "time zone displacement out of range"));
  }
  return TimeOfDayAt(f.arg(1), east_s);
}
// As it is there today: summer time counts.
Datum TimeAtZone(CallFrame& f) {
  const std::optional<TimeZone> zone = FindTimeZone(f.arg(0).as_string());
  if (!zone.has_value()) return f.Fail(errors::UnknownTimeZone(f.arg(0).as_string()));
  return TimeOfDayAt(f.arg(1), ZoneOffsetAt(f.context.session->transaction_time(), *zone));
}

// AT LOCAL: the zone is the session's.
template <TypeId kResult>
Datum TimestampAtLocal(CallFrame& f) {
  const int64_t moment = f.arg(0).as_int();
  if (!IsFiniteTimestamp(moment)) return f.arg(0);
  const TimeZone& zone = f.context.settings->time_zone;
  const int64_t moved = kResult == kTimestamp ? UtcToLocal(moment, zone) : LocalToUtc(moment, zone);
  return Shift<kResult>(moment, moved - moment, f);
}
Datum TimeAtLocal(CallFrame& f) {
  const int64_t now = f.context.session->transaction_time();
  return TimeOfDayAt(f.arg(0), ZoneOffsetAt(now, f.context.settings->time_zone));
}

Datum NextCronTick(CallFrame& f) {
  constexpr int64_t kSecondUs = 1'000'000;
  constexpr int64_t kEpochS = kPostgresEpochUs / kSecondUs;
  const SqlResult<CronSchedule> schedule = CronSchedule::Parse(f.arg(0).as_string());
  if (!schedule.has_value()) return f.Fail(schedule.error());
  const int64_t after = f.arg(1).as_int();
  if (!IsFiniteTimestamp(after)) return f.arg(1);
  const int64_t after_s = after / kSecondUs - (after % kSecondUs < 0 ? 1 : 0);
  const std::optional<int64_t> tick_s = schedule->NextTick(after_s + kEpochS);
  if (!tick_s.has_value()) return Datum::Null();
  return Shift<kTimestampTz>(0, static_cast<__int128>(*tick_s - kEpochS) * kSecondUs, f);
}

}  // namespace

void AddZoneFunctions(FunctionList* out) {
  out->push_back(Fn("timezone", {kInterval, kTimestamp}, kTimestampTz, TimestampAtDistance));
  out->push_back(Fn("timezone", {kInterval, kTimestampTz}, kTimestamp, TimestampTzAtDistance));
  out->push_back(Fn("timezone", {kInterval, kTimeTz}, kTimeTz, TimeAtDistance));
  out->push_back(Fn("timezone", {kText, kTimeTz}, kTimeTz, TimeAtZone, Volatility::kVolatile));
  constexpr Volatility kStable = Volatility::kStable;
  for (FunctionDef at_local :
       {Fn("timezone", {kTimestamp}, kTimestampTz, TimestampAtLocal<kTimestampTz>, kStable),
        Fn("timezone", {kTimestampTz}, kTimestamp, TimestampAtLocal<kTimestamp>, kStable),
        Fn("timezone", {kTimeTz}, kTimeTz, TimeAtLocal, kStable)}) {
    at_local.added_in = ClusterFormat::kBoundRoutines;
    out->push_back(std::move(at_local));
  }
  out->emplace_back(Fn("steno_next_tick", {kText, kTimestampTz}, kTimestampTz, NextCronTick))
      .added_in = ClusterFormat::kEighth;
}

}  // namespace steno::sql
