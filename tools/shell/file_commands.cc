// The commands about files, programs and standard output.
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "shell/commands.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

bool RunFile(const CommandCall& call) {
  const std::string path = call.command.Argument(0);
  if (path.empty()) return call.session->Fail("\\i: missing required argument");
  std::filesystem::path directory;
  if (call.command.name != "i" && call.command.name != "include") {
    directory = std::filesystem::path(call.session->source()).parent_path();
  }
  return call.session->Include(directory / path);
}

bool SendResultsTo(const CommandCall& call) {
  const bool is_command = call.command.rest.starts_with('|');
  const std::string error =
      call.session->output().Redirect(is_command ? call.command.rest : call.command.Argument(0));
  return error.empty() || call.session->Fail(error);
}

bool Copy(const CommandCall& call) {
  const CopyCommand copy = ParseCopy(call.command.rest);
  if (!copy.error.empty()) return call.session->Fail(copy.error);
  const std::string typed = call.session->last_sql();
  const bool ok = call.session->RunCopy(copy);
  call.session->set_last_sql(typed);
  return ok;
}

// -n as the first argument: no newline.
std::string EchoText(const BackslashCommand& command) {
  const bool bare = command.Argument(0) == "-n";
  std::string text;
  for (size_t i = bare ? 1 : 0; i < command.arguments.size(); ++i) {
    text += (text.empty() ? "" : " ") + command.arguments[i];
  }
  return bare ? text : text + "\n";
}

bool Echo(const CommandCall& call) {
  std::FILE* const out = call.command.name == "warn" ? stderr : stdout;
  std::fputs(EchoText(call.command).c_str(), out);
  std::fflush(out);
  return true;
}

bool EchoToResults(const CommandCall& call) {
  call.session->output().Write(EchoText(call.command));
  return true;
}

bool RunProgram(const CommandCall& call) {
  constexpr int kNotFound = 127;
  const char* const shell = std::getenv("SHELL");
  const std::string command = !call.command.rest.empty() ? call.command.rest
                              : shell == nullptr         ? "exec /bin/sh"
                                                         : fmt::format("exec {}", shell);
  std::fflush(stdout);
  const int status = std::system(command.c_str());
  const bool ran = status != -1 && !(WIFEXITED(status) && WEXITSTATUS(status) == kNotFound);
  return ran || call.session->Fail("\\!: failed");
}

bool ChangeDirectory(const CommandCall& call) {
  const char* const home = std::getenv("HOME");
  std::string path = call.command.Argument(0);
  if (path.empty()) path = home == nullptr ? "/" : home;
  return chdir(path.c_str()) == 0 ||
         call.session->Fail(fmt::format("\\cd: {}: {}", path, std::strerror(errno)));
}

constexpr CommandEntry kFileCommands[] = {
    {"i include", "\\i FILE", "run a file", RunFile},
    {"ir include_relative", "\\ir FILE", "the same, relative to the running script", RunFile},
    {"o out", "\\o [FILE]", "send results to FILE or |COMMAND, or back here", SendResultsTo},
    {"copy", "\\copy TABLE|(QUERY) from|to FILE [OPTIONS]",
     "load and unload; FILE may be stdin, stdout or program 'COMMAND'", Copy},
    {"echo", "\\echo [-n] TEXT", "print; \\qecho where results go, \\warn to standard error", Echo},
    {"warn", "", "", Echo},
    {"qecho", "", "", EchoToResults},
    {"!", "\\! [COMMAND]", "run a command of the system, or its shell", RunProgram},
    {"cd", "\\cd [DIRECTORY]", "change the directory", ChangeDirectory},
};

}  // namespace

std::span<const CommandEntry> FileCommands() {
  return kFileCommands;
}

}  // namespace steno::shell
