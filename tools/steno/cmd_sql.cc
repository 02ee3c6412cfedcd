// steno sql: the shell.
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>

#include "absl/strings/ascii.h"
#include "shell/print_settings.h"
#include "shell/shell.h"
#include "steno/command.h"
#include "steno/sql_address.h"
#include "steno/version.h"

namespace steno::tool {
namespace {

// `--port=5433` and `--host=a` are added to the URL; as in psql, but for -h, which is help here.
struct SqlFlags {
  std::string target;
  std::vector<std::string> print;
  std::vector<std::string> variables;
  std::vector<std::string> trailing_targets;  // found behind the value of a flag
  std::string format;
  std::string separator = "|";
  bool unaligned = false;
  bool csv = false;
  bool tuples_only = false;
  bool expanded = false;
  shell::ShellOptions options;
};

// NAME=VALUE, or NAME alone.
std::pair<std::string, std::optional<std::string>> SplitSetting(const std::string& text) {
  const size_t equals = text.find('=');
  if (equals == std::string::npos) return {text, std::nullopt};
  return {text.substr(0, equals), text.substr(equals + 1)};
}

// What a further word behind the value of a flag is.
enum class LastWord : uint8_t { kValue, kTarget };

LastWord BehindCommand(const std::string& text) {
  constexpr std::string_view kOneWordStatements[] = {"abort",      "analyse", "analyze", "begin",
                                                     "checkpoint", "cluster", "commit",  "end",
                                                     "rollback",   "select",  "vacuum"};
  const std::string word = absl::AsciiStrToLower(text.substr(0, text.find_first_of("+-.@~")));
  const bool may_be_sql = word.empty() ||
                          text.find_first_of(" \t\r\n;\\('\"*") != std::string::npos ||
                          std::ranges::count(kOneWordStatements, word) > 0;
  return may_be_sql ? LastWord::kValue : LastWord::kTarget;
}

// An earlier script may write the file.
LastWord BehindFile(const std::string& path) {
  std::error_code unknown;
  const bool may_be_script =
      path == "-" || path.find('/') != std::string::npos || path.ends_with(".sql") ||
      (std::filesystem::exists(path, unknown) && !std::filesystem::is_directory(path, unknown));
  return may_be_script ? LastWord::kValue : LastWord::kTarget;
}

LastWord BehindVariable(const std::string& text) {
  return SplitSetting(text).second.has_value() ? LastWord::kValue : LastWord::kTarget;
}

LastWord BehindPrintSetting(const std::string& text) {
  const auto [name, value] = SplitSetting(text);
  shell::PrintSettings scratch;
  const bool is_setting = value.has_value() || shell::SetPrint(name, value, &scratch).ok;
  return is_setting ? LastWord::kValue : LastWord::kTarget;
}

// A flag whose values go to `take` in the order of the command line. It accepts several, as in
// `-f *.sql`, but in `-f a.sql shop` the last word is the database, as for psql.
void AddRepeatedFlag(CLI::App* command, SqlFlags* flags, const char* names, const char* help,
                     LastWord (*classify)(const std::string&),
                     const std::function<void(const std::string&)>& take) {
  const auto take_all = [flags, classify, take](std::vector<std::string> values) {
    while (values.size() > 1 &&
           (shell::IsUrl(values.back()) || classify(values.back()) == LastWord::kTarget)) {
      flags->trailing_targets.push_back(std::move(values.back()));
      values.pop_back();
    }
    for (const std::string& value : values) take(value);
  };
  command->add_option_function<std::vector<std::string>>(names, take_all, help)
      ->expected(1)
      ->take_all()
      ->trigger_on_parse();
}

void AddConnectionFlags(CLI::App* command, SqlFlags* flags) {
  AddSqlAddress(command, &flags->options.connection);
  command->add_option("target", flags->target, "Database name or connection URL");
}

void AddInputFlags(CLI::App* command, SqlFlags* flags) {
  const auto input = [flags](shell::ShellInput::Kind kind) {
    return
        [flags, kind](const std::string& text) { flags->options.inputs.push_back({kind, text}); };
  };
  AddRepeatedFlag(command, flags, "-c,--command", "Run this SQL and exit; may be repeated",
                  BehindCommand, input(shell::ShellInput::Kind::kCommand));
  AddRepeatedFlag(command, flags, "-f,--file", "Run this file and exit; may be repeated",
                  BehindFile, input(shell::ShellInput::Kind::kFile));
  AddRepeatedFlag(command, flags, "-v,--set",
                  "Set a variable as \\set does, NAME=VALUE; may be repeated", BehindVariable,
                  [flags](const std::string& text) { flags->variables.push_back(text); });
}

void AddOutputFlags(CLI::App* command, SqlFlags* flags) {
  command->add_flag("-t,--tuples-only", flags->tuples_only,
                    "Print only rows, without headers or footers");
  command->add_flag("-A,--no-align", flags->unaligned, "Print unaligned output");
  command->add_option("-F,--field-separator", flags->separator,
                      "Field separator for unaligned output (default: |)");
  command->add_flag("--csv", flags->csv, "Print CSV output");
  command->add_option("--format", flags->format, "Output format: aligned, unaligned or csv");
  command->add_flag("-x,--expanded", flags->expanded, "Print one column per line");
  AddRepeatedFlag(command, flags, "-P,--pset",
                  "Set an output option as \\pset does, NAME=VALUE; may be repeated",
                  BehindPrintSetting,
                  [flags](const std::string& text) { flags->print.push_back(text); });
  command->add_flag("-q,--quiet", flags->options.quiet,
                    "Print no banner, informational messages or command tags");
}

shell::ShellOptions OptionsOf(const SqlFlags& flags) {
  shell::ShellOptions options = flags.options;
  options.version = kVersionNumber;
  std::string target = flags.target;
  for (const std::string& trailing : flags.trailing_targets) {
    if (!target.empty()) throw CLI::ValidationError("target", "more than one database is named");
    target = trailing;
  }
  if (shell::IsUrl(target)) {
    options.connection.url = target;
  } else if (!target.empty()) {
    options.connection.database = target;
  }
  for (const std::string& text : flags.variables) {
    const auto [name, value] = SplitSetting(text);
    options.variables.emplace_back(name, value.value_or(""));
  }
  if (flags.unaligned) options.print.emplace_back("format", "unaligned");
  if (flags.csv) options.print.emplace_back("format", "csv");
  if (!flags.format.empty()) options.print.emplace_back("format", flags.format);
  options.print.emplace_back("fieldsep", flags.separator);
  if (flags.tuples_only) options.print.emplace_back("tuples_only", "on");
  if (flags.expanded) options.print.emplace_back("expanded", "on");
  for (const std::string& text : flags.print) options.print.push_back(SplitSetting(text));
  return options;
}

}  // namespace

void AddSqlCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand("sql", "Open a SQL shell, or run SQL with -c or -f");
  auto flags = std::make_shared<SqlFlags>();
  AddConnectionFlags(command, flags.get());
  AddInputFlags(command, flags.get());
  AddOutputFlags(command, flags.get());
  command->callback([flags, exit_code] { *exit_code = shell::RunShell(OptionsOf(*flags)); });
}

}  // namespace steno::tool
