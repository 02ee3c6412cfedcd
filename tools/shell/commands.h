// The backslash commands: tables of names, help and one function each. \? and the completion of
// the Tab key are made from the same tables.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shell/backslash.h"
#include "shell/statement_splitter.h"

namespace steno::shell {

class ShellSession;

// What a command works on. `splitter` holds the statement typed before it.
struct CommandCall {
  const BackslashCommand& command;
  ShellSession* session;
  StatementSplitter* splitter;
};

struct CommandEntry {
  std::string_view names;     // separated by blanks, without the backslash
  std::string_view synopsis;  // as \? shows it, with its arguments; empty: not shown
  std::string_view help;
  bool (*run)(const CommandCall& call);  // false on an error, which it has written
};

// The tables, by what their commands are about.
std::span<const CommandEntry> StatementCommands();    // what is typed: \g, \e, \watch, ...
std::span<const CommandEntry> CatalogCommands();      // \d and its kin
std::span<const CommandEntry> FileCommands();         // \i, \o, \copy, \!, ...
std::span<const CommandEntry> SettingCommands();      // \set, \pset, \x, ...
std::span<const CommandEntry> GeneralCommands();      // \c, \h, \q, ...
std::span<const CommandEntry> DefinitionCommands();   // \ddl, \sf, \ef, ...
std::span<const CommandEntry> ConditionalCommands();  // \if, ...

// Opens `text` in the user's editor, and reads the result as if it had been typed.
bool EditStatement(const CommandCall& call, const std::string& text);

// Carries out one command. False on an error.
bool RunBackslash(const BackslashCommand& command, ShellSession* session,
                  StatementSplitter* splitter);

// What \? shows.
std::string CommandHelp();
// All names, with their backslashes, in order.
std::vector<std::string> CommandNames();

}  // namespace steno::shell
