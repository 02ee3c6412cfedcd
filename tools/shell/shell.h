// The SQL shell: what psql is to PostgreSQL, for those who have no psql at hand.
//
//   return RunShell({.connection = {.url = "postgresql://root@127.0.0.1:5433/defaultdb"}});
//
// Works over libpq against any server that speaks the protocol. Reads statements from the terminal
// (with history, completion and Ctrl-C), from -c strings, from files, or from standard input. The
// backslash commands are psql's where they exist. docs/shell.md is its manual.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shell/backslash.h"
#include "shell/connection.h"

namespace steno::shell {

struct ShellInput {
  enum class Kind { kCommand, kFile };
  Kind kind = Kind::kCommand;
  std::string text;  // what to run, or the path of the file ("-" for standard input)
};

class ShellSession;

// A backslash command that the program around the shell adds.
struct ExtraCommand {
  std::string name;
  std::string help;  // lines for \?
  // Returns false after it has written an error.
  std::function<bool(const BackslashCommand&, ShellSession*)> run;
};

struct ShellOptions {
  ConnectionOptions connection;
  // Run in this order; then the shell ends. Empty: reads standard input, interactively if it is a
  // terminal.
  std::vector<ShellInput> inputs;
  // Empty: ~/.steno_history.
  std::string history_file;
  std::string version;  // for the greeting
  bool quiet = false;   // no greeting, remarks or command tags
  // Whether the first error ends files and standard input (-c always ends).
  bool stop_on_error = true;
  // As \pset and \set take them, in order.
  std::vector<std::pair<std::string, std::optional<std::string>>> print;
  std::vector<std::pair<std::string, std::string>> variables;
  ExtraCommand extra_command;
};

// Gives the program's exit code: 0; 1 where a -c command failed; 2 where the server cannot be
// reached or the connection was lost; 3 where an error stopped a file or standard input.
int RunShell(const ShellOptions& options);

}  // namespace steno::shell
