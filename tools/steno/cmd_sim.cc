// steno sim: the deterministic simulator.
#include <memory>

#include "absl/strings/str_join.h"
#include "sim/nemesis.h"
#include "sim/run.h"
#include "sim/workload.h"
#include "steno/command.h"

namespace steno::tool {

void AddSimCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand(
      "sim", "Run a deterministic simulation of a cluster with network, disk and clock faults");
  auto options = std::make_shared<sim::SimOptions>();
  AddFlag(command, "seed", options->seed, "Random seed; the same seed reproduces the same run");
  AddFlag(command, "seeds", options->seeds,
          "Number of consecutive seeds to run, starting at --seed")
      ->check(CLI::Range(1, 1'000'000'000));
  AddFlag(command, "ops", options->ops, "Total number of client operations per run")
      ->check(CLI::Range(1, 1'000'000));
  AddFlag(command, "faults", options->faults,
          "Faults to inject: all (a random subset per run), none, or any of: " +
              absl::StrJoin(sim::FaultNames(), ","))
      ->delimiter(',');
  AddFlag(command, "workload", options->workloads,
          "Workloads to run: all (a random subset per run), or any of: " +
              absl::StrJoin(sim::WorkloadNames(), ",") +
              "; or these special ones, some of which fail on purpose to test the checkers: " +
              absl::StrJoin(sim::SpecialWorkloadNames(), ","))
      ->delimiter(',');
  AddSwitch(command, "hold-faults", options->hold_faults,
            "Let the faults of a random moment last, and check that every request still ends");
  AddSwitch(command, "regions", options->regions,
            "Give every run regions and tablespaces, instead of one seed in five");
  AddSwitch(command, "trace", options->trace, "Print the injected faults and the nodes' logs");
  command->callback([options, exit_code] { *exit_code = sim::RunSim(*options); });
}

}  // namespace steno::tool
