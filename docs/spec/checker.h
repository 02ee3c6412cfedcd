// The main function of a model's checker. With all rules, no scenario may violate an invariant.
// With any one rule removed, the search must find a violation, which shows that it can fail.
//   --quick    skips the large scenarios
//   --traces   prints the shortest trace to each violation
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "explorer.h"

template <typename Model>
struct Mutation {
  const char* name;
  bool Model::Rules::* rule;
  Model scenario;
};

template <typename Model>
struct Checks {
  std::vector<Model> small;
  std::vector<Model> large;
  std::vector<Mutation<Model>> mutations;
};

template <typename Model>
bool Explore(const Model& model, const char* name, bool must_fail, bool traces) {
  constexpr uint64_t kStatesMax = 15'000'000;
  const auto begin = std::chrono::steady_clock::now();
  const Found found = Explorer<Model>(model, kStatesMax).Run();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  const bool good = must_fail ? !found.wrong.empty() : found.wrong.empty() && found.complete;
  std::printf("%s %-52s %9llu states %3d deep %5.1f s  %s\n", good ? "ok  " : "BAD ", name,
              static_cast<unsigned long long>(found.states), found.depth, took.count(),
              found.complete ? found.wrong.c_str() : "too many states");
  if (traces || !good) {
    for (const std::string& line : found.trace) std::printf("        %s\n", line.c_str());
  }
  std::fflush(stdout);
  return good;
}

// Returns the exit code.
template <typename Model>
int RunChecks(const Checks<Model>& checks, int argc, char** argv) {
  bool quick = false;
  bool traces = false;
  for (const std::string_view flag : std::vector<std::string_view>(argv + 1, argv + argc)) {
    if (flag != "--quick" && flag != "--traces") {
      std::fprintf(stderr, "usage: %s [--quick] [--traces]\n", argv[0]);
      return 2;
    }
    (flag == "--quick" ? quick : traces) = true;
  }
  bool good = true;
  const auto verify = [&](const std::vector<Model>& scenarios) {
    for (const Model& model : scenarios) good &= Explore(model, model.name, false, traces);
  };
  std::puts("All rules: the invariants must hold.");
  verify(checks.small);
  if (!quick) verify(checks.large);
  std::puts("One rule removed: a violation must be found.");
  for (const Mutation<Model>& mutation : checks.mutations) {
    Model model = mutation.scenario;
    model.rules.*mutation.rule = false;
    good &= Explore(model, mutation.name, true, traces);
  }
  std::puts(good ? "All as expected." : "NOT as expected.");
  return good ? 0 : 1;
}
