// ProgressLine: what a command shows while it waits.
#pragma once

#include <unistd.h>

#include <cstdio>
#include <string>

#include "absl/time/clock.h"

namespace steno::migrate {

// One line that is redrawn on a terminal, and elsewhere printed every ten seconds.
class ProgressLine {
 public:
  ProgressLine() = default;
  ProgressLine(const ProgressLine&) = delete;
  ~ProgressLine() {
    if (terminal_) std::fputs("\r\033[K", stderr);
  }
  void Show(const std::string& text) {
    if (!terminal_ && absl::Now() < next_) return;
    next_ = absl::Now() + absl::Seconds(10);
    std::fflush(stdout);
    std::fputs((terminal_ ? "\r\033[K" + text : text + "\n").c_str(), stderr);
  }

 private:
  const bool terminal_ = isatty(STDERR_FILENO) != 0;
  absl::Time next_ = absl::InfinitePast();
};

}  // namespace steno::migrate
