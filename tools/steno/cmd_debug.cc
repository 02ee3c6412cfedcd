// steno debug: commands for diagnosis and repair. Each subcommand has a file of its own.
#include "steno/command.h"

namespace steno::tool {

void AddDebugCommand(CLI::App& app, int* exit_code) {
  CLI::App* debug = app.add_subcommand("debug", "Diagnose and repair a cluster");
  debug->require_subcommand(1);
  AddDebugBundleCommand(*debug, exit_code);
  AddDebugRecoverCommand(*debug, exit_code);
}

}  // namespace steno::tool
