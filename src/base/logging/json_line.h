// Formats a log entry as a line of JSON, with the keys and the time format of PostgreSQL's jsonlog:
//
//   {"timestamp":"2027-01-01 07:30:00.123 UTC","error_severity":"LOG","message":"..."}
#pragma once

#include <fmt/format.h>

#include <chrono>
#include <optional>
#include <span>
#include <string_view>

#include "base/logging/entry.h"

namespace steno {

using JsonLogLine = fmt::basic_memory_buffer<char, 4096>;

struct JsonLogEntry {
  std::string_view severity;
  std::string_view message;
  std::span<const LogField> fields = {};
  // If empty, it is read from the clock of the text log.
  std::optional<std::chrono::system_clock::time_point> time = {};
};

// Returns PostgreSQL's name of the level.
std::string_view LogSeverityName(LogLevel level);

// The line has no final newline. Invalid UTF-8 becomes U+FFFD. It takes no lock, and allocates only
// if the line outgrows the buffer, so a signal handler may call it.
JsonLogLine FormatJsonLogLine(const JsonLogEntry& entry);

}  // namespace steno
