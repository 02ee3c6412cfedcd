#include "playground/status_line.h"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <utility>

#include "shell/output.h"

namespace steno::playground {
namespace {

// Restores scrolling of the whole screen, and clears what is below the cursor.
constexpr std::string_view kReleaseLine = "\0337\033[r\0338\033[J";

// One write, so that it is not mixed with the shell's output.
void WriteToTerminal(std::string_view text) {
  [[maybe_unused]] const ssize_t written = write(STDOUT_FILENO, text.data(), text.size());
}

void ReleaseAndDie(int number) {
  WriteToTerminal(kReleaseLine);
  std::signal(number, SIG_DFL);
  std::raise(number);
}

}  // namespace

bool StatusLine::IsPossible() {
  const char* const terminal = std::getenv("TERM");
  return shell::SizeOfTerminal().rows > 2 && terminal != nullptr &&
         std::string_view(terminal) != "dumb";
}

StatusLine::StatusLine(std::function<std::string()> text) {
  for (const int number : {SIGTERM, SIGHUP, SIGQUIT}) std::signal(number, ReleaseAndDie);
  thread_ = std::thread([this, text = std::move(text)] {
    size_t rows = 0;
    do {
      const shell::TerminalSize size = shell::SizeOfTerminal();
      if (size.rows <= 2) continue;
      // Makes room below the cursor, and keeps the last line out of the scrolling region.
      if (std::exchange(rows, size.rows) != size.rows) {
        WriteToTerminal(fmt::format("\033D\0337\033[1;{}r\0338\033M", rows - 1));
      }
      WriteToTerminal(fmt::format("\0337\033[{};1H\033[7m{}\033[0m\033[K\0338", rows,
                                  (" " + text() + " ").substr(0, size.columns - 1)));
    } while (!stop_.WaitForNotificationWithTimeout(absl::Milliseconds(500)));
  });
}

StatusLine::~StatusLine() {
  stop_.Notify();
  thread_.join();
  WriteToTerminal(kReleaseLine);
}

}  // namespace steno::playground
