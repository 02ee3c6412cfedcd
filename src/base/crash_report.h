// Crash reports: on a fatal signal, the stack trace and the statement that the thread was running.
#pragma once

#include <memory>
#include <string>

namespace steno {

// Reports SIGSEGV, SIGBUS, SIGILL, SIGFPE and SIGABRT on standard error, and in `log_file` if it is
// not empty. The process then dies of the signal as it would have without the report.
void InstallCrashHandler(const std::string& log_file);

// Gives the current thread a separate stack for the handler, so that a stack overflow is reported.
class CrashHandlerStack {
 public:
  CrashHandlerStack();
  ~CrashHandlerStack();

 private:
  std::unique_ptr<char[]> memory_;  // null if the thread already had such a stack
};

// Returns the innermost frames of the caller on one line.
std::string StackTrace();

}  // namespace steno
