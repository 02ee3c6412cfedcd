#include "sim/regions/goal_checks.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "kv/cluster/placement.h"

namespace steno::sim {
namespace {

StayingNodes AllowedBy(const kv::PlacementGoal& goal, StayingNodes nodes) {
  std::erase_if(nodes,
                [&goal](const auto& node) { return !goal.Allows(kv::RegionOf(node.second)); });
  return nodes;
}

// REQUIRES: all its voters are in `allowed`.
bool IsSpreadOverRegions(const kv::RangeInfo& range, const StayingNodes& allowed) {
  std::set<std::string_view> all;
  std::set<std::string_view> used;
  for (const auto& [node, locality] : allowed) all.insert(kv::RegionOf(locality));
  for (const kv::NodeId node : range.replicas) used.insert(kv::RegionOf(allowed.at(node)));
  return used.size() >= std::min(all.size(), range.replicas.size());
}

}  // namespace

bool LacksNodes(const range::RangeDescriptor& descriptor, const StayingNodes& nodes) {
  return AllowedBy(descriptor.goal, nodes).size() < cluster::FactorOf(descriptor);
}

bool HasItsReplicas(const range::RangeDescriptor& descriptor, const std::set<kv::NodeId>& holders,
                    const StayingNodes& nodes) {
  if (descriptor.frozen.has_value() || cluster::IsMoving(descriptor)) return false;
  const auto is_named = [&](kv::NodeId node) { return descriptor.FindNode(node) != nullptr; };
  if (!std::ranges::all_of(holders, is_named)) return false;
  const StayingNodes allowed = AllowedBy(descriptor.goal, nodes);
  size_t voters_inside = 0;
  for (const range::ReplicaDescriptor& replica : descriptor.replicas) {
    if (nodes.contains(replica.node) && !holders.contains(replica.node)) return false;
    if (replica.non_voter && !allowed.contains(replica.node)) return false;
    voters_inside += replica.is_voter() && allowed.contains(replica.node) ? 1 : 0;
  }
  if (LacksNodes(descriptor, nodes)) return voters_inside == allowed.size();
  const size_t factor = cluster::FactorOf(descriptor);
  return voters_inside == factor && cluster::CountVoters(descriptor) == factor;
}

bool CanMeet(const kv::PlacementGoal& goal, const StayingNodes& nodes) {
  std::vector<std::string> localities;
  for (const auto& [node, locality] : nodes) localities.push_back(locality);
  return AllowedBy(goal, nodes).size() >= size_t{cluster::kReplicationFactor} &&
         !kv::WhyUnmeetable(goal, localities).has_value();
}

std::optional<std::string> WhyMisplaced(const range::RangeDescriptor& descriptor, kv::NodeId leader,
                                        const kv::PlacementGoal& goal, const StayingNodes& nodes) {
  if (descriptor.goal != goal) return "it has another goal than its tablespace";
  if (!CanMeet(goal, nodes)) return std::nullopt;
  const kv::RangeInfo range = descriptor.Info(leader);
  if (const auto violation = kv::FindViolation(goal, range, nodes)) return violation->text;
  const StayingNodes allowed = AllowedBy(goal, nodes);
  const auto stays = [&allowed](kv::NodeId node) { return allowed.contains(node); };
  if (!std::ranges::all_of(range.replicas, stays)) return "it has a voter on a node that is gone";
  const bool reads_locally = goal.local_reads == kv::LocalReadMode::kStale ||
                             goal.local_reads == kv::LocalReadMode::kFresh;
  if (!reads_locally && !range.non_voters.empty()) return "it has a non-voter for nothing";
  const bool stays_home = goal.survive == kv::Survive::kZone && !goal.home.empty();
  if (!stays_home && !IsSpreadOverRegions(range, allowed)) return "it is in too few regions";
  return std::nullopt;
}

}  // namespace steno::sim
