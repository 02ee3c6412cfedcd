#include "console/region_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "console/format.h"
#include "health/placements.h"
#include "kv/api/keys.h"

namespace steno::console {
namespace {

struct RegionTotals {
  std::vector<uint32_t> nodes;
  size_t serving = 0;
  size_t voters = 0;
  size_t non_voters = 0;
  size_t leases = 0;
};

Cell CountCell(size_t count) {
  return {std::to_string(count), "number"};
}

Row GoalCells(const kv::PlacementGoal& goal) {
  constexpr const char* kSurvives[] = {"–", "zone", "region"};
  constexpr const char* kLocalReads[] = {"–", "none", "stale", "fresh"};
  return {{goal.home.empty() ? "–" : goal.home},
          {kSurvives[static_cast<size_t>(goal.survive)]},
          {goal.regions.empty() ? "any" : fmt::format("{}", fmt::join(goal.regions, ", "))},
          {kLocalReads[static_cast<size_t>(goal.local_reads)]}};
}

// The last cell has the most serious violation, or is empty.
Row TablespaceRow(const std::string& name, const std::vector<const health::RangeHealth*>& ranges) {
  const kv::PlacementGoal* goal = &ranges[0]->descriptor.goal;
  const kv::PlacementViolation* worst = nullptr;
  size_t misplaced = 0;
  for (const health::RangeHealth* range : ranges) {
    // Range 1 has only a part of the goal.
    if (range->descriptor.span.start != kv::keys::kGlobalMin) goal = &range->descriptor.goal;
    const std::optional<kv::PlacementViolation>& violation = range->violation;
    if (!violation.has_value()) continue;
    ++misplaced;
    if (worst == nullptr || violation->kind < worst->kind) worst = &*violation;
  }
  Row row = GoalCells(*goal);
  row.insert(row.begin(), Cell{name});
  row.push_back(CountCell(ranges.size()));
  row.push_back(misplaced == 0 ? Cell{"placed", "state good"}
                               : Cell{fmt::format("{} misplaced", misplaced), "state warn"});
  row.push_back({worst == nullptr ? "" : worst->ToString(), "prose"});
  return row;
}

}  // namespace

void AddRegionTable(const ClusterReport& cluster, Page* page) {
  std::map<std::string, RegionTotals> regions;
  std::map<kv::NodeId, RegionTotals*> by_node;
  for (const NodeReport& node : cluster.nodes) {
    RegionTotals& region = regions[std::string(kv::RegionOf(node.locality))];
    region.nodes.push_back(node.node);
    region.serving += node.serves() ? 1 : 0;
    by_node[kv::NodeId(node.node)] = &region;
  }
  if (regions.size() == regions.count("")) return;
  for (const health::RangeHealth& range : cluster.health.ranges) {
    for (const range::ReplicaDescriptor& replica : range.descriptor.replicas) {
      const auto region = by_node.find(replica.node);
      if (region == by_node.end()) continue;
      region->second->voters += replica.is_voter() ? 1 : 0;
      region->second->non_voters += replica.non_voter ? 1 : 0;
      region->second->leases += replica.node == range.leaseholder ? 1 : 0;
    }
  }
  std::vector<Row> rows;
  rows.reserve(regions.size());
  for (const auto& [name, region] : regions) {
    rows.push_back({{name.empty() ? "–" : name},
                    {fmt::format("{} of {} serving", region.serving, region.nodes.size()),
                     region.serving == region.nodes.size() ? "state good" : "state bad"},
                    {fmt::format("{}", fmt::join(region.nodes, ", "))},
                    CountCell(region.voters),
                    CountCell(region.non_voters),
                    CountCell(region.leases)});
  }
  page->Heading("Regions");
  page->AddTable({"Region", "State", "Nodes", "Voters", "Non-voters", "Leases"}, rows);
}

void AddTablespaceTable(const ClusterReport& cluster, Page* page) {
  constexpr size_t kListedMax = 100;
  std::vector<Row> rows;
  for (const auto& [name, ranges] : health::PlacedRanges(cluster.health, cluster.tablespaces)) {
    rows.push_back(TablespaceRow(name, ranges));
  }
  if (rows.empty()) return;
  page->Heading(FormatCount(rows.size(), "tablespace") + " with a placement");
  std::ranges::stable_sort(rows, {}, [](const Row& row) { return row.back().text.empty(); });
  if (rows.size() > kListedMax) {
    rows.resize(kListedMax);
    page->Paragraph(fmt::format("{} are shown, those with violations first.", kListedMax));
  }
  page->AddTable(
      {"Tablespace", "Home", "Survives", "Regions", "Local reads", "Ranges", "State", "Violation"},
      rows);
}

}  // namespace steno::console
