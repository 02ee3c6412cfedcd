#include "manual/manual.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace steno::manual {
namespace {

// CLI11 tells a type and its validators in one text: "TEXT", "INT:RANGE", "TEXT:{a,b}".
void ReadValue(const std::string& type, Flag* flag) {
  const size_t open = type.find('{');
  if (open != std::string::npos && type.ends_with('}')) {
    flag->choices = absl::StrSplit(type.substr(open + 1, type.size() - open - 2), ',');
    flag->value = absl::StrJoin(flag->choices, "|");
    return;
  }
  flag->value = type;
  for (const absl::string_view plain : {"TEXT:", "INT:", "UINT:"}) {
    if (absl::StartsWith(type, plain)) flag->value = std::string(absl::StripSuffix(plain, ":"));
  }
  if (flag->value == "INT" || flag->value == "UINT") flag->value = "NUMBER";
}

Flag ReadFlag(const CLI::Option& option) {
  Flag flag;
  for (const std::string& name : option.get_snames()) flag.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) flag.names.push_back("--" + name);
  if (option.get_positional()) flag.names = {option.get_name(/*positional=*/true)};
  if (option.get_type_size() != 0) ReadValue(option.get_type_name(), &flag);
  flag.help = option.get_description();
  if (option.get_type_size() != 0) flag.fallback = option.get_default_str();
  flag.environment = option.get_envname();
  flag.required = option.get_required();
  flag.repeated = option.get_multi_option_policy() == CLI::MultiOptionPolicy::TakeAll;
  return flag;
}

Command ReadCommand(const CLI::App& app, const std::string& above) {
  Command command{.name = above + app.get_name(), .summary = app.get_description()};
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_group().empty()) continue;
    (option->get_positional() ? command.arguments : command.flags).push_back(ReadFlag(*option));
  }
  for (const CLI::App* below : app.get_subcommands([](const CLI::App*) { return true; })) {
    if (!below->get_group().empty()) {
      command.commands.push_back(ReadCommand(*below, command.name + " "));
    }
  }
  return command;
}

}  // namespace

std::vector<const Command*> Command::All() const {
  std::vector<const Command*> all = {this};
  for (const Command& below : commands) {
    const std::vector<const Command*> more = below.All();
    all.insert(all.end(), more.begin(), more.end());
  }
  return all;
}

std::vector<const Command*> Command::Runnable() const {
  std::vector<const Command*> all = All();
  const auto is_help = [](const Flag& flag) { return flag.names.back() == "--help"; };
  std::erase_if(all, [&](const Command* command) {
    return command == this ||
           (!command->commands.empty() && std::ranges::all_of(command->flags, is_help));
  });
  return all;
}

Command Describe(const CLI::App& app) {
  return ReadCommand(app, "");
}

std::string Settings(const Command& command) {
  std::string out;
  for (const Flag& flag : command.flags) {
    if (flag.environment.empty()) continue;
    absl::StrAppend(&out, "\n# ", flag.help, ".\n#", flag.environment, "=",
                    flag.value.empty() ? "false" : flag.fallback, "\n");
  }
  return out;
}

std::vector<std::string> UnknownVariables(const Command& program, std::string_view prefix,
                                          const char* const* environment) {
  std::set<std::string> known;
  for (const Command* command : program.All()) {
    for (const Flag& flag : command->flags) known.insert(flag.environment);
  }
  std::vector<std::string> unknown;
  for (; *environment != nullptr; ++environment) {
    const std::string_view variable = *environment;
    std::string name(variable.substr(0, variable.find('=')));
    if (name.starts_with(prefix) && !known.contains(name)) unknown.push_back(std::move(name));
  }
  return unknown;
}

}  // namespace steno::manual
