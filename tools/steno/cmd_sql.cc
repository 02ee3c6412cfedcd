// steno sql: the shell.
#include <memory>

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
  std::vector<std::string> commands;
  std::vector<std::string> files;
  std::string format;
  std::string separator;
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

void AddConnectionFlags(CLI::App* command, SqlFlags* flags) {
  AddSqlAddress(command, &flags->options.connection);
  command->add_option("target", flags->target, "Database name or connection URL");
}

void AddInputFlags(CLI::App* command, SqlFlags* flags) {
  command->add_option("-c,--command", flags->commands, "Run this SQL and exit; may be repeated")
      ->expected(1)
      ->take_all();
  command->add_option("-f,--file", flags->files, "Run this file and exit; may be repeated")
      ->expected(1)
      ->take_all();
  command
      ->add_option("-v,--set", flags->variables,
                   "Set a variable as \\set does, NAME=VALUE; may be repeated")
      ->expected(1)
      ->take_all();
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
  command
      ->add_option("-P,--pset", flags->print,
                   "Set an output option as \\pset does, NAME=VALUE; may be repeated")
      ->expected(1)
      ->take_all();
  command->add_flag("-q,--quiet", flags->options.quiet,
                    "Print no banner, informational messages or command tags");
}

shell::ShellOptions OptionsOf(const SqlFlags& flags) {
  shell::ShellOptions options = flags.options;
  options.version = kVersionNumber;
  if (shell::IsUrl(flags.target)) {
    options.connection.url = flags.target;
  } else if (!flags.target.empty()) {
    options.connection.database = flags.target;
  }
  for (const std::string& text : flags.commands) {
    options.inputs.push_back({shell::ShellInput::Kind::kCommand, text});
  }
  for (const std::string& file : flags.files) {
    options.inputs.push_back({shell::ShellInput::Kind::kFile, file});
  }
  for (const std::string& text : flags.variables) {
    const auto [name, value] = SplitSetting(text);
    options.variables.emplace_back(name, value.value_or(""));
  }
  if (flags.unaligned) options.print.emplace_back("format", "unaligned");
  if (flags.csv) options.print.emplace_back("format", "csv");
  if (!flags.format.empty()) options.print.emplace_back("format", flags.format);
  if (!flags.separator.empty()) options.print.emplace_back("fieldsep", flags.separator);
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
