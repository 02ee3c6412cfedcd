// Configures the log. It is separate from base/log.h, which almost every source includes.
#pragma once

#include <string>

#include "base/log.h"

namespace steno {

// kJson writes one object a line (base/logging/json_line.h).
enum class LogFormat { kText, kJson };

struct LogOptions {
  LogLevel level = LogLevel::kInfo;
  // Empty: standard error. Otherwise a file, rotated at 64 MiB, five kept.
  std::string file;
  LogFormat format = LogFormat::kText;
};

// Not thread-safe: call it before other threads log.
void InitLog(const LogOptions& options);
// Safe in a signal handler.
LogFormat CurrentLogFormat();

}  // namespace steno
