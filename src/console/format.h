// Numbers and times as the console shows them. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace steno::console {

// "1.5 GiB"
std::string FormatBytes(double bytes);
// Three significant digits, or two below 1: "0.25", "12.5", "1.2k".
std::string FormatQuantity(double value);
// With the digits that matter: "0.04", "12.5", "55484".
std::string FormatMilliseconds(double ms);
// "1 replica", "2 replicas"
std::string FormatCount(size_t count, std::string_view noun);
// "1 range is", "2 ranges are"
std::string FormatSubject(size_t count, std::string_view noun);
// In the largest unit that fits: "45 seconds", "1 minute", "3 days".
std::string FormatDuration(double seconds);
// `pattern` is that of strftime; the zone is UTC.
std::string FormatTime(const char* pattern, double unix_seconds);

}  // namespace steno::console
