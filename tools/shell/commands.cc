#include "shell/commands.h"

#include <fmt/format.h>

#include <algorithm>

#include "shell/session.h"

namespace steno::shell {
namespace {

struct Section {
  std::string_view title;
  std::span<const CommandEntry> (*commands)();
};
constexpr Section kSections[] = {
    {"Statements (they end with a semicolon)", StatementCommands},
    {"Looking around (a PATTERN has * and ?; S adds system objects, + details)", CatalogCommands},
    {"Definitions", DefinitionCommands},
    {"Input and output", FileCommands},
    {"Conditions", ConditionalCommands},
    {"Settings", SettingCommands},
    {"General", GeneralCommands},
};
constexpr size_t kSynopsisColumns = 30;

bool HasName(const CommandEntry& entry, std::string_view name) {
  std::string_view names = entry.names;
  while (!names.empty()) {
    const size_t end = std::min(names.find(' '), names.size());
    if (names.substr(0, end) == name) return true;
    names.remove_prefix(std::min(end + 1, names.size()));
  }
  return false;
}

const CommandEntry* FindCommand(std::string_view name) {
  for (const Section& section : kSections) {
    for (const CommandEntry& entry : section.commands()) {
      if (HasName(entry, name)) return &entry;
    }
  }
  return nullptr;
}

// \dtS+ is \dt, which sees to the S itself; \dti lists two kinds of relations, as \dt one.
const CommandEntry* FindVariant(std::string_view name) {
  const size_t end = name.find_last_not_of("S+");
  if (end == std::string_view::npos) return nullptr;
  name = name.substr(0, end + 1);
  if (const CommandEntry* entry = FindCommand(name)) return entry;
  const bool kinds =
      name.starts_with('d') && name.find_first_not_of("tvmis", 1) == std::string_view::npos;
  return kinds ? FindCommand("dt") : nullptr;
}

// A script for psql expects these to run, and here they are part of the arguments.
void WarnOfCommandInArguments(const BackslashCommand& command, ShellSession* session) {
  if (command.name == "!" || command.name == "copy") return;
  const std::string& rest = command.rest;
  char quote = '\0';
  for (size_t i = 0; i < rest.size(); ++i) {
    const char c = rest[i];
    if (quote != '\0') {
      if (c == quote) quote = '\0';
      if (c == '\\' && quote == '\'') ++i;
    } else if (c == '\'' || c == '"' || c == '`') {
      quote = c;
    } else if (c == '|') {
      return;
    } else if (c == '\\') {
      const std::string name = rest.substr(i + 1, rest.find_first_of(" \t", i) - i - 1);
      if (FindCommand(name) == nullptr) continue;
      session->Fail(fmt::format(R"(warning: \{} is taken as an argument; put \\ before it)", name));
    }
  }
}

// Returns in how many arguments backquotes run. psql evaluates only those that the command takes,
// so the rest of the line can be a comment. \g parses its own.
size_t CountEvaluatedArguments(const BackslashCommand& command, const Conditionals& conditionals) {
  const std::string& name = command.name;
  const bool is_active = name == "elif" ? conditionals.searching() : conditionals.active();
  const bool is_pipe = (name == "o" || name == "out") && command.rest.starts_with('|');
  if (command.rest.find('`') == std::string::npos || !is_active || is_pipe) return 0;
  constexpr std::pair<size_t, std::string_view> kTakenArguments[] = {
      {SIZE_MAX, " echo elif if qecho set warn "},
      {4, " c connect "},
      {2, " prompt pset setenv "},
      {1, " cd encoding f gset i include include_relative ir o out t timing unset x "}};
  for (const auto& [count, names] : kTakenArguments) {
    if (names.find(" " + name + " ") != std::string_view::npos) return count;
  }
  return 0;
}

}  // namespace

bool RunBackslash(const BackslashCommand& command, ShellSession* session,
                  StatementSplitter* splitter) {
  const bool refused = !session->restrict_key().empty() && command.name != "unrestrict";
  if (command.name == "copy") {
    const CopyCommand copy = ParseCopy(command.rest);
    if (refused || !session->conditionals().active() || !copy.error.empty()) {
      const bool has_data = copy.error.empty() ? copy.from && copy.file.empty()
                                               : CountCopiesFromStdin("COPY " + command.rest) > 0;
      session->SkipCopyData(has_data ? 1 : 0);
    }
  }
  if (refused) {
    return session->Fail("backslash commands are restricted; only \\unrestrict is allowed");
  }
  WarnOfCommandInArguments(command, session);
  const CommandEntry* entry = FindCommand(command.name);
  if (!session->conditionals().active() && entry != ConditionalCommands().data()) return true;
  if (const ExtraCommand& extra = session->extra_command();
      extra.run && extra.name == command.name) {
    return extra.run(command, session);
  }
  if (entry == nullptr) entry = FindVariant(command.name);
  if (entry == nullptr) {
    return session->Fail(fmt::format("invalid command \\{}\nTry \\? for help.", command.name));
  }
  const size_t evaluated = CountEvaluatedArguments(command, session->conditionals());
  if (evaluated == 0) {
    return entry->run({.command = command, .session = session, .splitter = splitter});
  }
  const auto lookup = [session](std::string_view name) { return session->variables().Find(name); };
  const BackslashCommand expanded =
      ParseBackslash(command.name + " " + command.rest, lookup, evaluated);
  if (!expanded.error.empty()) return session->Fail(expanded.error);
  return entry->run({.command = expanded, .session = session, .splitter = splitter});
}

std::string CommandHelp() {
  std::string out;
  for (const Section& section : kSections) {
    out += fmt::format("{}{}\n", out.empty() ? "" : "\n", section.title);
    for (const CommandEntry& entry : section.commands()) {
      if (entry.synopsis.empty()) continue;
      const bool long_synopsis = entry.synopsis.size() >= kSynopsisColumns;
      out += fmt::format("  {:<{}}", entry.synopsis, kSynopsisColumns);
      if (long_synopsis) out += fmt::format("\n  {:<{}}", "", kSynopsisColumns);
      out += fmt::format("{}\n", entry.help);
    }
  }
  return out;
}

std::vector<std::string> CommandNames() {
  std::vector<std::string> names;
  for (const Section& section : kSections) {
    for (const CommandEntry& entry : section.commands()) {
      std::string_view rest = entry.names;
      while (!rest.empty()) {
        const size_t end = std::min(rest.find(' '), rest.size());
        names.push_back(fmt::format("\\{}", rest.substr(0, end)));
        rest.remove_prefix(std::min(end + 1, rest.size()));
      }
    }
  }
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace steno::shell
