#include "console/format.h"

#include <fmt/format.h>

#include <cmath>
#include <utility>

#include "absl/time/time.h"

namespace steno::console {

std::string FormatBytes(double bytes) {
  constexpr double kStep = 1024;
  constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
  size_t unit = 0;
  for (; bytes >= kStep && unit + 1 < std::size(kUnits); ++unit) bytes /= kStep;
  return fmt::format("{:.{}f} {}", bytes, unit == 0 || bytes >= 100 ? 0 : 1, kUnits[unit]);
}

std::string FormatQuantity(double value) {
  constexpr const char* kUnits[] = {"", "k", "M", "G", "T"};
  size_t unit = 0;
  for (; std::round(value) >= 1000 && unit + 1 < std::size(kUnits); ++unit) value /= 1000;
  if (value < 0.01) value = std::round(value * 1000) / 1000;  // avoids an exponent
  return fmt::format("{:.{}g}{}", value, value < 1 ? 2 : 3, kUnits[unit]);
}

std::string FormatMilliseconds(double ms) {
  return fmt::format("{:.{}f}", ms, ms >= 100 ? 0 : ms >= 1 ? 1 : 2);
}

std::string FormatCount(size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string FormatSubject(size_t count, std::string_view noun) {
  return FormatCount(count, noun) + (count == 1 ? " is" : " are");
}

std::string FormatDuration(double seconds) {
  constexpr std::pair<double, const char*> kUnits[] = {
      {86'400, "day"}, {3600, "hour"}, {60, "minute"}};
  for (const auto& [length, unit] : kUnits) {
    if (seconds >= length) return FormatCount(std::lround(seconds / length), unit);
  }
  return FormatCount(std::lround(std::fmax(seconds, 0)), "second");
}

std::string FormatTime(const char* pattern, double unix_seconds) {
  return absl::FormatTime(pattern, absl::FromUnixSeconds(static_cast<int64_t>(unix_seconds)),
                          absl::UTCTimeZone());
}

}  // namespace steno::console
