// Numbers and times as the console shows them. Pure.
#pragma once

#include <string>

namespace steno::console {

// "1.5 GiB"
std::string FormatBytes(double bytes);
// Three significant digits: "0.25", "12.5", "1.2k".
std::string FormatQuantity(double value);
// `pattern` is that of strftime; the zone is UTC.
std::string FormatTime(const char* pattern, double unix_seconds);

}  // namespace steno::console
