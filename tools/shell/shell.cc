#include "shell/shell.h"

#include <fmt/format.h>
#include <unistd.h>

#include <clocale>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <iostream>

#include "shell/interactive.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

enum ExitCode { kExitOk = 0, kExitCommandFailed = 1, kExitNoConnection = 2, kExitScriptFailed = 3 };

// What follows has its SIGPIPE as an error of the write; programs that the shell starts get the
// usual behaviour back, as they do not for a signal that is ignored.
void IgnorePipe(int) {}

std::string HistoryFileOf(const ShellOptions& options) {
  if (!options.history_file.empty()) return options.history_file;
  const char* home = std::getenv("HOME");
  return fmt::format("{}/.steno_history", home == nullptr ? "." : home);
}

int ExitCodeOf(const ShellSession& session, bool ok, int failed) {
  if (session.lost()) return kExitNoConnection;
  return ok ? kExitOk : failed;
}

int RunInputs(const ShellOptions& options, ShellSession* session) {
  for (const ShellInput& input : options.inputs) {
    bool ok = true;
    int failed = kExitScriptFailed;
    if (input.kind == ShellInput::Kind::kCommand) {
      ok = session->RunCommand(input.text);
      failed = kExitCommandFailed;
    } else if (input.text == "-") {
      ok = session->RunLines(StandardInput(), "<stdin>");
    } else if (access(input.text.c_str(), R_OK) != 0) {
      std::cerr << "steno: " << input.text << ": No such file or directory\n";
      return kExitCommandFailed;
    } else {
      ok = session->Include(input.text);
    }
    if (!ok || session->lost()) return ExitCodeOf(*session, ok, failed);
  }
  return kExitOk;
}

// The settings of the command line. False: one of them is wrong, which it has said.
bool Apply(const ShellOptions& options, ShellSession* session) {
  for (const auto& [name, value] : options.print) {
    const Answer answer = SetPrint(name, value, &session->print());
    if (!answer.ok) return session->Fail("steno: " + answer.text);
  }
  if (!options.stop_on_error) session->variables().Set("ON_ERROR_STOP", "off");
  if (options.quiet) session->variables().Set("QUIET", "on");
  for (const auto& [name, value] : options.variables) {
    const std::string error = session->variables().Set(name, value);
    if (!error.empty()) return session->Fail("steno: " + error);
  }
  return true;
}

}  // namespace

int RunShell(const ShellOptions& options) {
  std::setlocale(LC_CTYPE, "");
  std::signal(SIGPIPE, &IgnorePipe);
  ShellSession session;
  session.set_extra_command(options.extra_command);
  if (!Apply(options, &session)) return kExitCommandFailed;
  ConnectionOptions connection = options.connection;
  connection.url = UrlOrDefault(options.connection.url);
  const std::string error = session.connection().Open(connection);
  if (!error.empty()) {
    std::cerr << "steno: " << error;
    return kExitNoConnection;
  }
  if (!options.inputs.empty()) return RunInputs(options, &session);
  if (isatty(STDIN_FILENO) != 0 && isatty(STDOUT_FILENO) != 0) {
    RunInteractive({.history_file = HistoryFileOf(options),
                    .version = options.version,
                    .greets = !options.quiet},
                   &session);
    return kExitOk;
  }
  return ExitCodeOf(session, session.RunLines(StandardInput(), ""), kExitScriptFailed);
}

}  // namespace steno::shell
