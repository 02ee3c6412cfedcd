#include "base/crash_report.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstring>
#include <string_view>

#include "absl/debugging/symbolize.h"
#include "base/allocation_meter.h"
#include "base/log_options.h"
#include "base/logging/json_line.h"
#include "base/statement_context.h"

namespace steno {
namespace {

using ReportLine = std::array<char, 512>;

const std::string* g_crash_log_file = nullptr;

template <typename... Args>
std::string_view FormatLine(ReportLine& line, fmt::format_string<Args...> format, Args&&... args) {
  const auto end = fmt::format_to_n(line.data(), line.size(), format, std::forward<Args>(args)...);
  return {line.data(), end.out};
}

// The offset is what addr2line needs if the binary has no symbols.
std::string_view DescribeFrame(void* address, ReportLine& line) {
  std::array<char, 256> symbol;
  const bool named = absl::Symbolize(static_cast<char*>(address) - 1, symbol.data(), symbol.size());
  Dl_info module{};
  const bool placed = dladdr(address, &module) != 0 && module.dli_fname != nullptr;
  const std::string_view path = placed ? module.dli_fname : "";
  return FormatLine(line, "{} ({}+{:#x})", named ? symbol.data() : "?",
                    path.substr(path.rfind('/') + 1),
                    static_cast<char*>(address) - static_cast<char*>(module.dli_fbase));
}

// One write for each line, so that other threads' entries cannot split it.
void WriteReportLine(int log, std::string_view text) {
  JsonLogLine line;
  if (CurrentLogFormat() == LogFormat::kJson) {
    line = FormatJsonLogLine({.severity = "PANIC", .message = text});
  } else {
    line.append(text);
  }
  line.push_back('\n');
  for (const int file : {STDERR_FILENO, log}) {
    if (file < 0) continue;
    [[maybe_unused]] const ssize_t written = write(file, line.data(), line.size());
  }
}

void OnFatalSignal(int number) {
  // Other threads that crash meanwhile wait, so that the first report is whole.
  static std::atomic<pid_t> reporter = 0;
  pid_t first = 0;
  if (!reporter.compare_exchange_strong(first, gettid())) {
    while (first != gettid()) pause();
    signal(number, SIG_DFL);
    raise(number);
    return;
  }
  // Describing the statement allocates, which may deadlock here. It comes last, and is bounded.
  constexpr unsigned kReportSecondsMax = 10;
  signal(SIGALRM, SIG_DFL);
  alarm(kReportSecondsMax);
  const int log = g_crash_log_file->empty()
                      ? -1
                      : open(g_crash_log_file->c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  ReportLine line;
  WriteReportLine(log, FormatLine(line, "fatal signal SIG{}, stack trace:", sigabbrev_np(number)));
  std::array<void*, 64> frames;
  const int count = backtrace(frames.data(), frames.size());
  for (int i = 1; i < count; ++i) {
    ReportLine frame;
    WriteReportLine(log,
                    FormatLine(line, "  {}", DescribeFrame(frames[static_cast<size_t>(i)], frame)));
  }
  if (const StatementContext* const statement = StatementContext::Current()) {
    const AllocationMeter::NoThrow no_throw;
    WriteReportLine(log, "while running " + statement->Describe());
  }
  signal(number, SIG_DFL);
  raise(number);
}

}  // namespace

void InstallCrashHandler(const std::string& log_file) {
  g_crash_log_file = new std::string(log_file);
  // The first call loads the unwinder, which a signal handler must not do.
  void* frame = nullptr;
  backtrace(&frame, 1);
  struct sigaction action{};
  action.sa_handler = OnFatalSignal;
  action.sa_flags = SA_ONSTACK;
  for (const int number : {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT}) {
    // A sanitizer's own handler tells more.
    struct sigaction before{};
    sigaction(number, nullptr, &before);
    if (before.sa_handler == SIG_DFL) sigaction(number, &action, nullptr);
  }
}

CrashHandlerStack::CrashHandlerStack() {
  constexpr size_t kStackBytes = 256 << 10;
  stack_t stack{};
  if (sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
  memory_ = std::make_unique_for_overwrite<char[]>(kStackBytes);
  stack = {.ss_sp = memory_.get(), .ss_flags = 0, .ss_size = kStackBytes};
  if (sigaltstack(&stack, nullptr) != 0) memory_.reset();
}

CrashHandlerStack::~CrashHandlerStack() {
  const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
  if (memory_ != nullptr) sigaltstack(&none, nullptr);
}

std::string StackTrace() {
  std::array<void*, 16> frames;
  const int count = backtrace(frames.data(), frames.size());
  std::string trace;
  for (int i = 1; i < count; ++i) {
    ReportLine line;
    trace.append(i == 1 ? "" : " < ").append(DescribeFrame(frames[static_cast<size_t>(i)], line));
  }
  return trace;
}

}  // namespace steno
