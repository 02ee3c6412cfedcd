#include "health/placements.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "kv/api/keys.h"

namespace steno::health {
namespace {

// Ranges that have the same problem.
struct RangeGroup {
  std::vector<std::string> tablespaces;
  std::vector<const RangeHealth*> ranges;

  // REQUIRES: the ranges of a tablespace are added together.
  void Add(const std::string& tablespace, const RangeHealth* range) {
    if (tablespaces.empty() || tablespaces.back() != tablespace) tablespaces.push_back(tablespace);
    ranges.push_back(range);
  }

  // "tablespaces a, b, c and 7 more"
  std::string NameTablespaces() const {
    constexpr size_t kNamedMax = 5;
    const auto named = std::span(tablespaces).first(std::min(tablespaces.size(), kNamedMax));
    std::string text = absl::StrCat(named.size() == 1 ? "tablespace " : "tablespaces ",
                                    absl::StrJoin(named, ", "));
    if (named.size() < tablespaces.size()) {
      absl::StrAppend(&text, " and ", tablespaces.size() - named.size(), " more");
    }
    return text;
  }

  // "range 7 and 2000 more"
  std::string NameRanges() const {
    std::string text = absl::StrCat("range ", ranges[0]->descriptor.id.value());
    if (ranges.size() > 1) absl::StrAppend(&text, " and ", ranges.size() - 1, " more");
    return text;
  }
};

kv::TablespaceId TablespaceIdOf(const RangeHealth& range) {
  return kv::keys::TablespaceOf(range.descriptor.span.start);
}

// Range 1 has only a part of it.
kv::PlacementGoal GoalOfDefaultTablespace(const ClusterHealth& health) {
  for (const RangeHealth& range : health.ranges) {
    const bool is_first = range.descriptor.span.start == kv::keys::kGlobalMin;
    if (!is_first && TablespaceIdOf(range) == kv::kDefaultTablespace) return range.descriptor.goal;
  }
  return {};
}

std::vector<std::string> StayingLocalities(const ClusterHealth& health, bool only_running) {
  std::vector<std::string> localities;
  for (const auto& [node, record] : health.locations.records()) {
    if (record.status != kv::NodeStatus::kActive) continue;
    if (!only_running || health.running.contains(node)) localities.push_back(record.locality);
  }
  return localities;
}

std::string RemedyForViolation(const ClusterHealth& health, const kv::PlacementGoal& goal) {
  const std::vector<std::string> staying = StayingLocalities(health, /*only_running=*/false);
  if (const std::optional<std::string> why = kv::WhyUnmeetable(goal, staying)) {
    return *why + " Add nodes, or change the options with ALTER TABLESPACE";
  }
  const bool lacks_node = std::ranges::any_of(health.locations.records(), [&](const auto& entry) {
    const auto& [node, record] = entry;
    return record.status == kv::NodeStatus::kActive && !health.running.contains(node) &&
           goal.Allows(kv::RegionOf(record.locality));
  });
  if (lacks_node) return "It may need a node that is down. Restart or replace that node";
  return "Replicas and leases move by themselves. If this lasts, check the disk space of the "
         "nodes, and reset any num_replicas that is too low or too high for the options";
}

// The nodes that cannot give up their voter, because too few others run in the range's regions.
std::vector<kv::NodeId> NodesHeldByRegions(const ClusterHealth& health, const RangeHealth& range) {
  const kv::PlacementGoal& goal = range.descriptor.goal;
  std::vector<kv::NodeId> leaving;
  if (goal.regions.empty()) return leaving;
  const kv::NodeRecords& records = health.locations.records();
  for (const range::ReplicaDescriptor& replica : range.descriptor.replicas) {
    const auto record = records.find(replica.node);
    if (!replica.is_voter() || record == records.end()) continue;
    if (record->second.status == kv::NodeStatus::kDecommissioning) leaving.push_back(replica.node);
  }
  if (leaving.empty()) return leaving;
  const auto usable = std::ranges::count_if(
      StayingLocalities(health, /*only_running=*/true),
      [&goal](const std::string& locality) { return goal.Allows(kv::RegionOf(locality)); });
  if (std::cmp_greater_equal(usable, range.NodesNeeded())) leaving.clear();
  return leaving;
}

}  // namespace

std::set<kv::TablespaceId> TablespacesToName(const ClusterHealth& health) {
  std::set<kv::TablespaceId> ids;
  for (const RangeHealth& range : health.ranges) {
    if (!range.descriptor.goal.empty() || range.violation.has_value()) {
      ids.insert(TablespaceIdOf(range));
    }
  }
  ids.erase(kv::kDefaultTablespace);
  return ids;
}

std::map<std::string, std::vector<const RangeHealth*>> PlacedRanges(const ClusterHealth& health,
                                                                    const TablespaceNames& names) {
  const kv::PlacementGoal default_goal = GoalOfDefaultTablespace(health);
  const auto name_of = [&](const RangeHealth& range) -> std::string {
    const kv::TablespaceId id = TablespaceIdOf(range);
    if (const auto name = names.find(id); name != names.end()) return name->second;
    // The empty ranges between tablespaces follow pg_default.
    const bool is_default = id == kv::kDefaultTablespace || range.descriptor.goal == default_goal;
    return is_default ? "pg_default" : std::to_string(id);
  };
  std::map<std::string, std::vector<const RangeHealth*>> placed;
  for (const RangeHealth& range : health.ranges) {
    if (!range.descriptor.goal.empty() || range.violation.has_value()) {
      placed[name_of(range)].push_back(&range);
    }
  }
  return placed;
}

std::vector<PlacementProblem> FindPlacementProblems(const ClusterHealth& health,
                                                    const TablespaceNames& names) {
  struct Violated {
    RangeGroup group;
    kv::PlacementViolation first;
  };
  std::map<std::pair<kv::PlacementViolation::Kind, std::string>, Violated> violated;
  std::map<std::pair<kv::NodeId, std::string>, RangeGroup> blocking;
  for (const auto& [tablespace, ranges] : PlacedRanges(health, names)) {
    for (const RangeHealth* range : ranges) {
      const kv::PlacementGoal& goal = range->descriptor.goal;
      for (const kv::NodeId node : NodesHeldByRegions(health, *range)) {
        blocking[{node, absl::StrJoin(goal.regions, ", ")}].Add(tablespace, range);
      }
      if (const std::optional<kv::PlacementViolation>& violation = range->violation) {
        Violated& same = violated[{violation->kind, goal.Encode()}];
        if (same.group.ranges.empty()) same.first = *violation;
        same.group.Add(tablespace, range);
      }
    }
  }
  std::vector<PlacementProblem> problems;
  problems.reserve(violated.size() + blocking.size());
  for (const auto& [key, same] : violated) {
    const RangeGroup& group = same.group;
    problems.push_back({absl::StrCat("placement of ", group.NameTablespaces(), " is not met by ",
                                     group.NameRanges(), " (", same.first.ToString(), ")"),
                        RemedyForViolation(health, group.ranges[0]->descriptor.goal)});
  }
  for (const auto& [key, group] : blocking) {
    const auto& [node, regions] = key;
    problems.push_back(
        {absl::StrCat("decommissioning of node ", node.value(), " is blocked by ",
                      group.NameTablespaces(), ": too few other nodes run in ", regions, " for ",
                      group.NameRanges()),
         absl::StrCat("Add a node there, widen the regions with ALTER TABLESPACE, or run: steno "
                      "node decommission --cancel ",
                      node.value())});
  }
  return problems;
}

}  // namespace steno::health
