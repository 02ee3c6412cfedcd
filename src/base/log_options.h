// Configures the log. It is separate from base/log.h, which almost every source includes.
#pragma once

#include <string>

#include "base/log.h"

namespace steno {

struct LogOptions {
  LogLevel level = LogLevel::kInfo;
  // Empty: standard error. Otherwise a file, rotated at 64 MiB, five kept.
  std::string file;
};

void InitLog(const LogOptions& options);

}  // namespace steno
