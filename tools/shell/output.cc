#include "shell/output.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "shell/table_printer.h"

namespace steno::shell {
namespace {

constexpr int kCommandNotFound = 127;

// $PAGER as psql takes it: a blank one means none.
std::string PagerCommand() {
  for (const char* name : {"PSQL_PAGER", "PAGER"}) {
    const char* const command = std::getenv(name);
    if (command == nullptr) continue;
    const std::string_view text = command;
    return text.find_first_not_of(" \t") == std::string_view::npos ? "" : command;
  }
  return "less 2>/dev/null";  // where it is missing, nobody has asked for it
}

// Whether the text takes more room than there is, counting the lines that the terminal wraps.
bool IsLong(std::string_view text, const TerminalSize& size, const PrintSettings& settings) {
  size_t rows = 0;
  bool wide = false;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    wide = wide || DisplayWidth(text.substr(0, end)) > size.columns;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    ++rows;
  }
  return rows >= static_cast<size_t>(settings.pager_min_lines) && (wide || rows >= size.rows);
}

// False: there is no such pager, and nothing was shown.
bool RunPager(std::string_view text) {
  const std::string command = PagerCommand();
  if (command.empty()) return false;
  // Wide tables are scrolled, not wrapped, and what fits after all stays on the screen.
  setenv("LESS", "-SRFX", /*overwrite=*/0);
  std::FILE* const pager = popen(command.c_str(), "w");
  if (pager == nullptr) return false;
  // Ctrl-C is the pager's while it runs.
  const auto handler = std::signal(SIGINT, SIG_IGN);
  std::fwrite(text.data(), 1, text.size(), pager);
  const int status = pclose(pager);
  std::signal(SIGINT, handler);
  return !WIFEXITED(status) || WEXITSTATUS(status) != kCommandNotFound;
}

std::string CannotBeWritten(const std::string& target, int error) {
  return fmt::format("{}: cannot be written: {}", target, std::strerror(error));
}

}  // namespace

TerminalSize SizeOfTerminal() {
  winsize size{};
  if (isatty(STDOUT_FILENO) == 0 || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return {};
  return {.rows = size.ws_row, .columns = size.ws_col};
}

void CloseOutput::operator()(std::FILE* file) const {
  if (is_command) {
    pclose(file);
  } else {
    std::fclose(file);
  }
}

std::string Output::Redirect(const std::string& target) {
  const bool is_command = target.starts_with('|');
  std::FILE* file = nullptr;
  if (is_command) {
    file = popen(target.c_str() + 1, "w");
  } else if (!target.empty()) {
    file = std::fopen(target.c_str(), "w");
  }
  if (file == nullptr && !target.empty()) return CannotBeWritten(target, errno);
  std::string error = Close();
  file_ = {file, CloseOutput{is_command}};
  target_ = target;
  return error;
}

std::string Output::CheckTarget(const std::string& target) {
  if (target.starts_with('|')) return {};
  const std::filesystem::path directory = std::filesystem::path(target).parent_path() / ".";
  const bool writable = access(target.c_str(), W_OK) == 0 ||
                        (errno == ENOENT && access(directory.c_str(), W_OK) == 0);
  if (!writable) return CannotBeWritten(target, errno);
  std::error_code missing;
  return std::filesystem::is_directory(target, missing) ? CannotBeWritten(target, EISDIR) : "";
}

std::string Output::Close() {
  if (file_ == nullptr) return {};
  const bool written = std::fflush(file_.get()) == 0 && std::ferror(file_.get()) == 0;
  file_.reset();
  return written ? "" : fmt::format("{}: not everything could be written", target_);
}

void Output::Write(std::string_view text) {
  const bool written =
      std::fwrite(text.data(), 1, text.size(), file()) == text.size() && std::fflush(file()) == 0;
  if (!written && errno != EPIPE) error_ = std::strerror(errno);
}

void Output::Show(std::string_view text, const PrintSettings& settings) {
  const TerminalSize size = is_standard() ? SizeOfTerminal() : TerminalSize();
  const bool pages = size.rows > 0 && isatty(STDIN_FILENO) != 0 && settings.pager != PagerUse::kOff;
  if (pages && (settings.pager == PagerUse::kAlways || IsLong(text, size, settings))) {
    std::fflush(stdout);
    if (RunPager(text)) return;
  }
  Write(text);
}

}  // namespace steno::shell
