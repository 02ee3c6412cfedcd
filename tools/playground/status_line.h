// StatusLine: keeps a text in the last line of the terminal, below the region that scrolls.
#pragma once

#include <functional>
#include <string>
#include <thread>

#include "absl/synchronization/notification.h"

namespace steno::playground {

class StatusLine {
 public:
  // Calls `text` on a thread of its own.
  explicit StatusLine(std::function<std::string()> text);
  ~StatusLine();
  StatusLine(const StatusLine&) = delete;

  // Whether standard output is a terminal that can show one.
  static bool IsPossible();

 private:
  absl::Notification stop_;
  std::thread thread_;
};

}  // namespace steno::playground
