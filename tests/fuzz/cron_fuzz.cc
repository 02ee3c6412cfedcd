// Any text as a schedule: it is refused, or its ticks rise and none is skipped.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/check.h"
#include "sql/types/datetime/cron_schedule.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto schedule = steno::sql::CronSchedule::Parse(text);
  if (!schedule.has_value()) return 0;
  int64_t after_s = -1'000'000'000;
  for (const char c : text) after_s += int64_t{static_cast<uint8_t>(c)} * 3'000'017;
  const std::optional<int64_t> tick = schedule->NextTick(after_s);
  if (!tick.has_value()) {
    CHECK(!schedule->NextTick(0).has_value());
    return 0;
  }
  CHECK(*tick > after_s);
  CHECK(schedule->NextTick(*tick - 1) == tick);
  CHECK(schedule->NextTick(after_s + (*tick - after_s) / 2) == tick);
  CHECK(schedule->NextTick(*tick) > tick);
  return 0;
}
