// Where results go: standard output, with a pager for those that a terminal has no room for, or a
// file or command that \o and \g name.
#pragma once

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "shell/print_settings.h"

namespace steno::shell {

struct TerminalSize {
  size_t rows = 0;  // 0: standard output is no terminal
  size_t columns = 0;
};
TerminalSize SizeOfTerminal();

struct CloseOutput {
  bool is_command = false;
  void operator()(std::FILE* file) const;
};

class Output {
 public:
  Output() = default;
  Output(Output&&) = default;
  Output& operator=(Output&&) = default;

  // `target`: a file, `|command`, or nothing for standard output. The error, or empty.
  std::string Redirect(const std::string& target);
  // Returns the error that Redirect is bound to have, or empty. Changes no file.
  static std::string CheckTarget(const std::string& target);
  // Ends what Redirect began. The error, if not everything could be written, or empty.
  std::string Close();
  bool is_standard() const { return file_ == nullptr; }

  std::FILE* file() const { return file_ == nullptr ? stdout : file_.get(); }
  void Write(std::string_view text);
  // Why a Write has failed since the last call, or empty. A reader that has left is no failure.
  std::string TakeError() { return std::exchange(error_, {}); }
  // Through $PAGER, where `settings` ask for it and there is a terminal.
  void Show(std::string_view text, const PrintSettings& settings);

 private:
  std::unique_ptr<std::FILE, CloseOutput> file_;  // null: standard output
  std::string target_;
  std::string error_;
};

}  // namespace steno::shell
