#include "server/library_output.h"

#include <algorithm>
#include <cstdio>
#include <string_view>

#include "base/allocation_meter.h"
#include "base/log_options.h"
#include "base/logging/json_line.h"
#include "sql/types/openpgp/messages.h"

namespace steno::server {
namespace {

// It bypasses the log, which may itself be the caller, or be broken.
void WriteAsJsonLines(std::string_view text, FILE* stream) {
  const AllocationMeter::NoThrow no_throw;
  while (!text.empty()) {
    const std::string_view message = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(message.size() + 1, text.size()));
    if (message.empty()) continue;
    JsonLogLine line = FormatJsonLogLine({.severity = "ERROR", .message = message});
    line.push_back('\n');
    std::fwrite(line.data(), 1, line.size(), stream);
  }
}

}  // namespace

void DiscardLibraryOutput() {
  cookie_io_functions_t functions = {};
  functions.write = [](void* original, const char* bytes, size_t size) {
    if (sql::openpgp::IsCallingLibrary()) return static_cast<ssize_t>(size);
    if (CurrentLogFormat() == LogFormat::kJson) {
      WriteAsJsonLines({bytes, size}, static_cast<FILE*>(original));
    } else {
      size = std::fwrite(bytes, 1, size, static_cast<FILE*>(original));
    }
    return static_cast<ssize_t>(size);
  };
  FILE* const filter = fopencookie(stderr, "w", functions);
  if (filter == nullptr) return;
  // Without a buffer, the thread that prints is the one that calls the function.
  std::setvbuf(filter, nullptr, _IONBF, 0);
  stderr = filter;  // glibc lets programs assign the standard streams
}

}  // namespace steno::server
