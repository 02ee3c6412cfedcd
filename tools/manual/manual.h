// Manual: what the program's command line takes, as data, and printed for those who read it.
//
// Each command declares its flags once, on a CLI::App (steno/command.h). Describe() reads them from
// there, and the rest prints what it read: a man page, completions of three shells, an example of
// settings. So none of them can differ from what the program does.
//
//   const manual::Command steno = manual::Describe(app);
//   std::fputs(manual::BashCompletion(steno).c_str(), stdout);
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>

namespace steno::manual {

// A flag, or an argument without one: then `names` holds what usage lines call it.
struct Flag {
  std::vector<std::string> names;    // "-c", "--command"
  std::string value;                 // what follows it, as "HOST:PORT"; empty for a switch
  std::vector<std::string> choices;  // all that it takes, where these are few
  std::string help;
  std::string fallback;     // what it is where nobody sets it; empty if there is no such thing
  std::string environment;  // the variable that sets it, too; empty if there is none
  bool required = false;
  bool repeated = false;
};

struct Command {
  std::string name;  // with those above it: "steno node ls"
  std::string summary;
  std::vector<Flag> flags;
  std::vector<Flag> arguments;
  std::vector<Command> commands;

  // The command itself, and all below it, depth first.
  std::vector<const Command*> All() const;
  // Returns the commands below it that do more than group others.
  std::vector<const Command*> Runnable() const;
};

// Hidden flags and commands, which belong to no group, are left out.
Command Describe(const CLI::App& app);

// What a man page says besides the commands.
struct PageFrame {
  std::string version;      // "steno 0.2.0"
  std::string date;         // "2026-12-18"
  std::string description;  // paragraphs, with a blank line in between
  // Titles and what stands below them; lines of the form "NAME<tab>TEXT" become a list.
  std::vector<std::pair<std::string, std::string>> sections;
};
// In troff with the macros of man(7).
std::string ManPage(const Command& program, const PageFrame& frame);
// Returns a third-level section, with a table of flags, for each command that can be run.
std::string Markdown(const Command& program);

// A file of NAME=VALUE for each flag that the environment can set, each one a comment that shows
// the default.
std::string Settings(const Command& command);
// The variables that begin as the program's do, with `prefix`, and set no flag of any command: they
// are misspelt. `environment`: NAME=VALUE each, then null, as environ(7) has them.
std::vector<std::string> UnknownVariables(const Command& program, std::string_view prefix,
                                          const char* const* environment);

std::string BashCompletion(const Command& program);
std::string ZshCompletion(const Command& program);
std::string FishCompletion(const Command& program);

}  // namespace steno::manual
