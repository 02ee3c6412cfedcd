#include "base/check.h"

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string_view>

#include "base/allocation_meter.h"
#include "base/crash_report.h"
#include "base/log.h"
#include "base/statement_context.h"

namespace steno {
namespace {

// Storage and consensus also run on a statement's thread, so the context alone does not decide.
// Under an AllocationMeter only pure computation runs, whichever module its helpers are from.
bool EndsOnlyStatement(std::string_view file) {
  if (StatementContext::Current() == nullptr || std::uncaught_exceptions() > 0) return false;
  const size_t root = file.rfind("src/");
  if (root == std::string_view::npos) return false;
  file.remove_prefix(root);
  return file.starts_with("src/sql/") ||
         (file.starts_with("src/base/") && AllocationMeter::Current() != nullptr);
}

}  // namespace

CheckFailure::CheckFailure(const char* file, int line, const char* condition) : file_(file) {
  stream_ << file << ":" << line << ": CHECK failed: " << condition << " ";
}

CheckFailure::~CheckFailure() noexcept(false) {
  if (EndsOnlyStatement(file_)) {
    constexpr size_t kMessageBytes = 500;
    const AllocationMeter::NoThrow no_throw;
    const std::string message = stream_.str().substr(0, kMessageBytes);
    LOG_ERROR("sql: statement aborted by an internal error {} error={} stack={}",
              StatementContext::Current()->Describe(), message, StackTrace());
    throw CheckError(message);
  }
  // stdio rather than the log: the log itself may be what is broken.
  std::fprintf(stderr, "%s\n", stream_.str().c_str());
  std::fflush(stderr);
  std::abort();
}

}  // namespace steno
