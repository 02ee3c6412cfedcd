// steno demo: a temporary cluster, and a shell on it.
#include <unistd.h>

#include <memory>

#include "playground/demo.h"
#include "steno/command.h"
#include "steno/version.h"

namespace steno::tool {

void AddDemoCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand(
      "demo", "Start a temporary cluster with sample data, and open a SQL shell that can break it");
  auto options = std::make_shared<playground::DemoOptions>();
  const CLI::Option* const nodes =
      AddFlag(command, "nodes", options->nodes, "Number of nodes")->check(CLI::Range(1, 9));
  command->add_flag(
      "--regions", options->regions,
      "Start nine nodes in three regions 30 to 100 ms apart, with sample tablespaces");
  AddDefaultsFlag(command, options->defaults);
  command
      ->add_option("-c,--command", options->commands,
                   "Run this SQL or backslash command and exit; may be repeated")
      ->expected(1)
      ->take_all();
  const CLI::Option* const sample = command->add_flag(
      "--sample,!--empty", options->sample,
      "Load a small bank, or do not (default: only at a terminal or with --regions)");
  command->add_flag("--load", options->load,
                    "Load the bank, and move money between its accounts from the start");
  command->callback([command, options, nodes, sample, exit_code] {
    if (options->regions) {
      if (IsOnCommandLine(command, nodes)) throw CLI::ExcludesError("--regions", "--nodes");
      options->nodes = 9;
    }
    if (sample->count() == 0) {
      options->sample = options->load || options->regions ||
                        (options->commands.empty() && isatty(STDIN_FILENO) != 0);
    }
    if (options->load && !options->sample) throw CLI::ExcludesError("--load", "--empty");
    options->version = kVersionNumber;
    *exit_code = playground::RunDemo(*options);
  });
}

}  // namespace steno::tool
