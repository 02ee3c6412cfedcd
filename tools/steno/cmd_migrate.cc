// steno migrate: moves a PostgreSQL database in while it is in use.
#include <memory>

#include "migrate/migrate.h"
#include "steno/command.h"
#include "steno/sql_address.h"

namespace steno::tool {

void AddMigrateCommand(CLI::App& app, int* exit_code) {
  auto options = std::make_shared<migrate::MigrateOptions>();
  CLI::App* command =
      app.add_subcommand("migrate", "Copy a PostgreSQL database and follow it until the cutover");
  command->add_option("--from", options->from, "URL of the source; the nodes must reach it too")
      ->required();
  AddSqlAddress(command, &options->target);
  CLI::Option* check = command->add_flag("--check", options->check,
                                         "Print the compatibility report and change nothing");
  command->add_flag("--skip-unsupported", options->skip_unsupported,
                    "Leave out the parts of the schema that Steno does not support");
  CLI::Option* cutover =
      command
          ->add_flag(
              "--cutover", options->cutover,
              "Wait for the last changes, compare checksums, set sequences and stop following")
          ->excludes(check);
  command
      ->add_flag("--accept-schema-changes", options->accept_schema_changes,
                 "Cut over although the schema of either end has changed since the copy")
      ->needs(cutover);
  command->footer(
      "Needs pg_dump and an empty target database. It can be interrupted and run again.");
  command->callback([options, exit_code] {
    options->target.url = shell::UrlOrDefault(options->target.url);
    options->target.program = "steno migrate";
    *exit_code = migrate::RunMigration(*options);
  });
}

}  // namespace steno::tool
