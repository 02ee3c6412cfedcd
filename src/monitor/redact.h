// Removes users' values and secrets from log lines. Pure.
#pragma once

#include <string>
#include <string_view>

namespace steno::monitor {

// Keeps of each line the time, the message, and the fields that are numbers or known to be safe.
// From the first other field on, the line is cut, because a value may contain anything. Lines that
// do not begin with a time continue such a value, and are dropped.
std::string RedactLog(std::string_view log);

}  // namespace steno::monitor
