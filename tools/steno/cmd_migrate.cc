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
  command->add_flag(
      "--skip-unsupported", options->skip_unsupported,
      "Leave out the parts of the schema and the settings that Steno does not support");
  command->add_flag("--ignore-locale", options->ignore_locale,
                    "Migrate although Steno sorts or formats text otherwise than the source");
  CLI::Option* cutover =
      command->add_flag("--cutover", options->cutover,
                        "Wait for the last changes, compare checksums, set sequences, make the "
                        "source refuse writes, and stop following");
  command->add_flag("--accept-schema-changes", options->accept_schema_changes,
                    "Cut over or switch back although the schema of either end has changed");
  CLI::Option* fall_back = command->add_flag(
      "--fall-back", options->fall_back,
      "With --cutover: let the source follow Steno. With --check: test that it can");
  command
      ->add_option(
          "--fall-back-url", options->fall_back_url,
          "URL by which the source reaches the database in Steno, if not the command's own")
      ->needs(fall_back);
  command
      ->add_flag("--switch-back", options->switch_back,
                 "Return to a source that follows Steno, by a cutover in the other direction")
      ->excludes(check, cutover, fall_back);
  command->footer(
      "Needs pg_dump and an empty target database. It can be interrupted and run again.");
  command->callback([options, exit_code] {
    if (options->accept_schema_changes && !options->cutover && !options->switch_back) {
      throw CLI::RequiresError("--accept-schema-changes", "--cutover or --switch-back");
    }
    if (options->fall_back && !options->cutover && !options->check) {
      throw CLI::RequiresError("--fall-back", "--cutover or --check");
    }
    options->target.url = shell::UrlOrDefault(options->target.url);
    options->target.program = "steno migrate";
    *exit_code = migrate::RunMigration(*options);
  });
}

}  // namespace steno::tool
