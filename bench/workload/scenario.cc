#include "workload/scenario.h"

#include <utility>

#include "base/check.h"

namespace steno::workload {
namespace {

using Maker = std::unique_ptr<Scenario> (*)(const ScenarioOptions&);
constexpr std::pair<std::string_view, Maker> kScenarios[] = {
    {"tpcc", MakeTpcc}, {"tpch", MakeTpch}, {"kv", MakeKv}, {"bank", MakeBank}, {"ycsb", MakeYcsb}};

}  // namespace

Rate Scenario::rate(bool) const {
  return {.name = "operations a second"};
}

absl::Status Scenario::Prepare(Session&) {
  return absl::OkStatus();
}

std::vector<std::string> ScenarioNames() {
  std::vector<std::string> names;
  for (const auto& [name, maker] : kScenarios) names.emplace_back(name);
  return names;
}

std::unique_ptr<Scenario> MakeScenario(std::string_view name, const ScenarioOptions& options) {
  for (const auto& [known, make] : kScenarios) {
    if (known == name) return make(options);
  }
  CHECK(false) << "no workload " << name;
  return nullptr;
}

}  // namespace steno::workload
