#include "shell/backquotes.h"

#include <absl/strings/str_replace.h>
#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <optional>

namespace steno::shell {
namespace {

// Returns the error, or an empty string.
std::string SubstituteForSystemShell(std::string_view text, const VariableLookup& variables,
                                     std::string* command) {
  while (!text.empty()) {
    const std::string_view before = text;
    const bool is_variable = !text.starts_with(":\"") && !text.starts_with(":{");
    const auto value = is_variable ? TakeVariable(&text, variables) : std::nullopt;
    if (!value.has_value()) {
      command->push_back(text.front());
      text.remove_prefix(1);
    } else if (!before.starts_with(":'")) {
      *command += *value;
    } else {
      const std::string_view name = before.substr(2, before.size() - text.size() - 3);
      const std::string raw = variables(name).value_or("");
      if (raw.find_first_of("\r\n") != std::string::npos) {
        return fmt::format("shell command argument contains a newline or carriage return: \"{}\"",
                           raw);
      }
      *command += "'" + absl::StrReplaceAll(raw, {{"'", R"('\'')"}}) + "'";
    }
  }
  return {};
}

std::string AppendOutputOf(const std::string& command, std::string* out) {
  std::fflush(stdout);
  std::FILE* const pipe = popen(command.c_str(), "r");
  if (pipe == nullptr) return fmt::format("{}: {}", command, std::strerror(errno));
  std::string output;
  std::array<char, 4096> buffer{};
  while (std::feof(pipe) == 0 && std::ferror(pipe) == 0) {
    output.append(buffer.data(), std::fread(buffer.data(), 1, buffer.size(), pipe));
  }
  const int read_error = std::ferror(pipe) != 0 ? errno : 0;
  if (pclose(pipe) == -1 || read_error != 0) {
    return fmt::format("{}: {}", command, std::strerror(read_error != 0 ? read_error : errno));
  }
  if (output.ends_with('\n')) output.pop_back();
  *out += output;
  return {};
}

}  // namespace

std::string TakeBackquoted(std::string_view* in, const VariableLookup& variables,
                           std::string* out) {
  const size_t end = in->find('`', 1);
  if (end == std::string_view::npos) return "unterminated quoted string";
  std::string command;
  const std::string error = SubstituteForSystemShell(in->substr(1, end - 1), variables, &command);
  in->remove_prefix(end + 1);
  return error.empty() ? AppendOutputOf(command, out) : error;
}

}  // namespace steno::shell
