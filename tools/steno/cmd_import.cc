// steno import: a table from a file.
#include <fmt/format.h>

#include <memory>

#include "import/import.h"
#include "steno/command.h"
#include "steno/sql_address.h"

namespace steno::tool {
namespace {

struct ImportFlags {
  import::ImportOptions options;
  std::string separator;
  std::string header;
  std::string decimal;
  std::string dates;
  std::string total;
  std::vector<std::string> key;
  bool no_key = false;
};

std::string CheckSeparator(const std::string& text) {
  if (tabular::ParseSeparator(text).has_value()) return "";
  return "it is neither one character nor tab, comma, semicolon or space";
}

void AddFileFlags(CLI::App* command, ImportFlags* flags) {
  command
      ->add_option("file", flags->options.file,
                   "CSV, TSV, JSON or JSON lines file, optionally gzipped; - reads standard input")
      ->required();
  command->add_option(
      "--encoding", flags->options.source.encoding,
      "Encoding of a file that is not UTF-8 and has no byte order mark, such as windows-1252");
  command
      ->add_option("--separator", flags->separator,
                   "Field delimiter: one character, or tab, comma, semicolon or space")
      ->check(CheckSeparator, "");
  command->add_flag("--verbatim", flags->options.source.verbatim,
                    "Keep blanks and backslashes in unquoted text, and read \\N as text");
  command->add_option("--member", flags->options.source.member,
                      "The array to load, if the file is a JSON object with other members");
  command->add_option("--header", flags->header, "Whether the file has a header row")
      ->check(CLI::IsMember({"on", "off"}));
  command
      ->add_option("--header-line", flags->options.source.header_line,
                   "The line with the header; the lines above it are skipped")
      ->check(CLI::PositiveNumber)
      ->excludes("--header");
  command
      ->add_option("--decimal", flags->decimal,
                   "Decimal separator, for ambiguous numbers such as 1,234")
      ->check(CLI::IsMember({"point", "comma"}));
  command->add_option("--dates", flags->dates, "Date order, for ambiguous dates such as 03/04/2024")
      ->check(CLI::IsMember({"day-first", "month-first"}));
  command
      ->add_option("--total", flags->total,
                   "Whether the last row is a totals row, which is skipped")
      ->check(CLI::IsMember({"on", "off"}));
  command->add_flag_function(
      "--units,!--no-units",
      [flags](int64_t count) { flags->options.margins.has_units = count > 0; },
      "Whether the row below the header has units, and is skipped");
  command->add_flag_function(
      "--quotes,!--no-quotes", [flags](int64_t count) { flags->options.source.quotes = count > 0; },
      "Whether double quotes enclose a field, or are part of its value");
}

void AddTableFlags(CLI::App* command, ImportFlags* flags) {
  command->add_option("--table", flags->options.table, "Table name (default: the file name)");
  command->add_flag("--append", flags->options.append, "Append the rows to an existing table");
  command->add_option("--key", flags->key, "Primary key columns, comma-separated")->delimiter(',');
  command->add_flag("--no-key", flags->no_key, "Create no primary key")->excludes("--key");
  command
      ->add_option("--text", flags->options.proposal.text,
                   "Columns to load as text without type detection, comma-separated")
      ->delimiter(',');
  command->add_flag("--dry-run", flags->options.dry_run,
                    "Print the table definition and any invalid rows, and change nothing");
  command->add_option("--skip-errors", flags->options.skip_errors,
                      "Give each column the type of most of its values, load the valid rows, and "
                      "write the invalid ones to this file");
}

import::ImportOptions OptionsOf(const ImportFlags& flags) {
  import::ImportOptions options = flags.options;
  options.connection.url = shell::UrlOrDefault(options.connection.url);
  if (!flags.separator.empty()) options.source.separator = tabular::ParseSeparator(flags.separator);
  if (!flags.header.empty()) SetAnswer("header", flags.header, &options);
  if (!flags.decimal.empty()) SetAnswer("decimal", flags.decimal, &options);
  if (!flags.dates.empty()) SetAnswer("dates", flags.dates, &options);
  if (!flags.total.empty()) SetAnswer("total", flags.total, &options);
  if (!flags.key.empty() || flags.no_key) options.proposal.key = flags.key;
  return options;
}

}  // namespace

void AddImportCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand("import", "Import a CSV, TSV or JSON file into a table");
  auto flags = std::make_shared<ImportFlags>();
  AddFileFlags(command, flags.get());
  AddTableFlags(command, flags.get());
  AddSqlAddress(command, &flags->options.connection);
  command->callback([flags, exit_code] { *exit_code = import::RunImport(OptionsOf(*flags)); });
}

}  // namespace steno::tool
