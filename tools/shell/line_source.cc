#include "shell/line_source.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <iostream>
#include <string_view>

#include "shell/connection.h"

namespace steno::shell {

namespace {

// Ctrl-C takes back what was typed, also what poll() has just told of. So the terminal is opened
// once more, for reads that never wait: programs that share standard input keep theirs.
int OpenTerminal() {
  const char* const name = ttyname(STDIN_FILENO);
  const int own = name == nullptr ? -1 : open(name, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  return own < 0 ? STDIN_FILENO : own;
}

// std::cin takes a failed read for the end of the input. Only stdin, which it reads, knows better.
class RedirectedInput final : public LineSource {
 public:
  bool ok() const override { return lines_.ok() && std::ferror(stdin) == 0; }

 private:
  bool Read(std::string* line) override { return lines_.Next(line) && ok(); }

  StreamLines lines_{&std::cin};
};

}  // namespace

bool IsEndOfCopyData(std::string_view line) {
  return line == "\\." || line == "\\.\r";
}

bool LineSource::Next(std::string* line) {
  while (Read(line)) {
    if (copies_to_skip_ == 0) return true;
    ++skipped_lines_;
    if (IsEndOfCopyData(*line)) --copies_to_skip_;
  }
  return false;
}

bool StreamLines::Read(std::string* line) {
  if (!std::getline(*in_, *line)) return false;
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (first_ && line->starts_with(kByteOrderMark)) line->erase(0, kByteOrderMark.size());
  first_ = false;
  return true;
}

bool TerminalLines::Read(std::string* line) {
  // An interrupt that comes just before poll() does not end it.
  constexpr int kLookMs = 100;
  static const int terminal = OpenTerminal();
  line->clear();
  while (!CancelOnInterrupt::fired()) {
    pollfd ready{.fd = terminal, .events = POLLIN, .revents = 0};
    const int polled = poll(&ready, 1, kLookMs);
    if (polled == 0) continue;
    if (polled < 0) {
      if (errno == EINTR) continue;
      return false;
    }
    // A byte at a time: what is behind the line is for the editor, which reads the terminal itself.
    char c = '\0';
    const ssize_t got = read(terminal, &c, 1);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) continue;
    if (got != 1) return !line->empty();
    // What was typed or pasted before the editor gave the terminal back ends its lines with either.
    if (c == '\n' || c == '\r') return true;
    *line += c;
  }
  return false;
}

LineSource* StandardInput() {
  static RedirectedInput stream;
  static TerminalLines terminal;
  if (isatty(STDIN_FILENO) != 0) return &terminal;
  return &stream;
}

}  // namespace steno::shell
