#include "workload/scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/check.h"

namespace steno::workload {

std::vector<std::string> CreateStatements(const Table& table, int64_t size,
                                          const std::vector<std::string>& tablespaces) {
  std::vector<std::string> statements = {
      fmt::format("CREATE TABLE {} ({})", table.name, table.columns)};
  const int64_t partitions =
      table.unit_column.empty() ? 0 : std::min<int64_t>(std::ssize(tablespaces), size);
  if (partitions > 0) statements[0] += fmt::format(" PARTITION BY LIST ({})", table.unit_column);
  for (int64_t number = 1; number <= partitions; ++number) {
    std::vector<int64_t> units;
    for (int64_t unit = number; unit <= size; unit += partitions) units.push_back(unit);
    statements.push_back(fmt::format(
        R"(CREATE TABLE {0}_{1} PARTITION OF {0} FOR VALUES IN ({2}) TABLESPACE "{3}")", table.name,
        number, fmt::join(units, ", "),
        absl::StrReplaceAll(tablespaces[static_cast<size_t>(number - 1)], {{"\"", "\"\""}})));
  }
  for (const std::string& columns : table.indexes)
    statements.push_back(fmt::format("CREATE INDEX ON {} ({})", table.name, columns));
  return statements;
}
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
