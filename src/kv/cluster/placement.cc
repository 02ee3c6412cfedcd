#include "kv/cluster/placement.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/check.h"

namespace steno::cluster {
namespace {

// A zone lies inside its region, whichever of them --locality names first.
std::string WithRegionBeforeZone(const std::string& locality) {
  std::vector<std::string> tiers = absl::StrSplit(locality, ',');
  const auto find = [&tiers](std::string_view name) {
    return std::ranges::find_if(tiers,
                                [name](std::string_view tier) { return tier.starts_with(name); });
  };
  const auto zone = find("zone=");
  const auto region = find("region=");
  if (region != tiers.end() && zone < region) std::rotate(tiers.begin(), region, region + 1);
  return absl::StrJoin(tiers, ",");
}

}  // namespace

std::vector<std::string_view> LocationsOf(std::string_view locality) {
  std::vector<std::string_view> locations;
  for (size_t end = 0; end < locality.size();) {
    end = locality.find(',', end + 1);
    locations.push_back(locality.substr(0, end));
  }
  return locations;
}

std::vector<std::string> WithLikelyRegions(std::vector<std::string> localities) {
  const auto first_tier = [](const std::string& tiers) { return tiers.substr(0, tiers.find(',')); };
  for (std::string& locality : localities) locality = WithRegionBeforeZone(locality);
  std::set<std::string> all;
  std::map<std::string, std::set<std::string>> by_zone;
  for (const std::string& locality : localities) {
    const size_t comma = locality.find(',');
    if (!locality.starts_with("region=")) continue;
    all.insert(first_tier(locality));
    if (comma == std::string::npos) continue;
    by_zone[first_tier(locality.substr(comma + 1))].insert(first_tier(locality));
  }
  for (std::string& locality : localities) {
    if (!locality.starts_with("zone=") || !kv::RegionOf(locality).empty()) continue;
    const auto same_zone = by_zone.find(first_tier(locality));
    const std::set<std::string>& regions = same_zone == by_zone.end() ? all : same_zone->second;
    if (regions.size() == 1) locality.insert(0, *regions.begin() + ",");
  }
  return localities;
}

bool AreFiveLessSafeThanThree(const std::vector<std::string>& localities) {
  // The nodes in each location, by tier.
  std::vector<std::map<std::string_view, int>> tiers;
  const std::vector<std::string> completed = WithLikelyRegions(localities);
  for (const std::string_view locality : completed) {
    const std::vector<std::string_view> locations = LocationsOf(locality);
    tiers.resize(std::max(tiers.size(), locations.size()));
    for (size_t i = 0; i < locations.size(); ++i) ++tiers[i][locations[i]];
  }
  return std::ranges::any_of(tiers, [&localities](const auto& locations) {
    // A location may hold two of five replicas. Nodes without this tier count as one more.
    int places = 0;
    auto others = static_cast<int>(localities.size());
    for (const auto& [name, nodes] : locations) {
      places += std::min(nodes, 2);
      others -= nodes;
    }
    return locations.size() >= 3 && places + std::min(others, 2) < 5;
  });
}

uint32_t CountVoters(const range::RangeDescriptor& descriptor) {
  return static_cast<uint32_t>(
      std::count_if(descriptor.replicas.begin(), descriptor.replicas.end(),
                    [](const range::ReplicaDescriptor& replica) { return replica.is_voter(); }));
}

bool IsMoving(const range::RangeDescriptor& descriptor) {
  return std::ranges::any_of(descriptor.replicas, [](const range::ReplicaDescriptor& replica) {
    return replica.is_arriving() || replica.outgoing;
  });
}

bool IsFullyReplicated(const range::RangeDescriptor& descriptor) {
  return !IsMoving(descriptor) && CountVoters(descriptor) >= uint32_t{kReplicationFactor};
}

VoterCount CountCurrentVoters(const range::RangeDescriptor& descriptor,
                              const std::set<raft::ReplicaId>& current, size_t nodes) {
  const auto present =
      std::ranges::count_if(descriptor.replicas, [&](const range::ReplicaDescriptor& replica) {
        return replica.is_voter() && current.contains(replica.id);
      });
  const auto factor = static_cast<uint32_t>(std::min<size_t>(nodes, FactorOf(descriptor)));
  return {.current = static_cast<uint32_t>(present),
          .wanted = std::max(CountVoters(descriptor), factor)};
}

namespace {

ReplicaChange NextGeneration(const range::RangeDescriptor& descriptor) {
  ReplicaChange change;
  change.after = descriptor;
  ++change.after.generation;
  return change;
}

// A non-voter is a learner already, so its step changes nothing in Raft.
// REQUIRES: the node has no other kind of replica.
range::ReplicaDescriptor* AddLearner(kv::NodeId node, ReplicaChange* change) {
  std::vector<range::ReplicaDescriptor>& replicas = change->after.replicas;
  auto learner = std::ranges::find(replicas, node, &range::ReplicaDescriptor::node);
  if (learner == replicas.end()) {
    const raft::ReplicaId id(change->after.next_replica_id++);
    learner = replicas.insert(learner, {.node = node, .id = id, .learner = true});
  }
  CHECK(learner->learner);
  learner->non_voter = false;
  change->steps.push_back({raft::ConfChangeStepType::kAddLearner, learner->id});
  return &*learner;
}

void Remove(raft::ReplicaId id, ReplicaChange* change) {
  change->steps.push_back({raft::ConfChangeStepType::kRemove, id});
  std::erase_if(change->after.replicas,
                [id](const range::ReplicaDescriptor& replica) { return replica.id == id; });
}

// The voter stays in the descriptor until the joint configuration ends.
void RemoveJointly(raft::ReplicaId id, ReplicaChange* change) {
  for (range::ReplicaDescriptor& replica : change->after.replicas) {
    if (replica.id != id) continue;
    replica.outgoing = true;
    change->steps.push_back({raft::ConfChangeStepType::kRemove, id});
  }
}

void Promote(raft::ReplicaId id, ReplicaChange* change) {
  change->steps.push_back({raft::ConfChangeStepType::kAddVoter, id});
  for (range::ReplicaDescriptor& replica : change->after.replicas) {
    if (replica.id == id) replica.learner = false;
  }
}

}  // namespace

ReplicaChange WithLearner(const range::RangeDescriptor& descriptor, kv::NodeId node,
                          raft::ReplicaId replaces, kv::NodeId partner) {
  ReplicaChange change = NextGeneration(descriptor);
  AddLearner(node, &change)->replaces = replaces;
  const range::ReplicaDescriptor* const second = change.after.FindNode(partner);
  if (partner.valid() && (second == nullptr || second->non_voter)) AddLearner(partner, &change);
  return change;
}

ReplicaChange WithNonVoter(const range::RangeDescriptor& descriptor, kv::NodeId node,
                           raft::ReplicaId replaces) {
  ReplicaChange change = NextGeneration(descriptor);
  AddLearner(node, &change)->non_voter = true;
  const range::ReplicaDescriptor* const old = descriptor.Find(replaces);
  if (old != nullptr && old->non_voter) Remove(replaces, &change);
  return change;
}

bool SetGoal(const range::RangeDescriptor& fields, range::RangeDescriptor* descriptor) {
  if (fields.goal_as_of < descriptor->goal_as_of) return false;
  descriptor->goal = fields.goal;
  descriptor->goal_as_of = fields.goal_as_of;
  descriptor->unplaced = fields.unplaced;
  for (range::ReplicaDescriptor& replica : descriptor->replicas) {
    replica.outside = fields.Find(replica.id) != nullptr;
  }
  return true;
}

ReplicaChange WithLearnersPromoted(const range::RangeDescriptor& descriptor) {
  ReplicaChange change = NextGeneration(descriptor);
  const bool is_pair =
      std::ranges::count_if(descriptor.replicas, &range::ReplicaDescriptor::is_arriving) > 1;
  for (range::ReplicaDescriptor& replica : change.after.replicas) {
    if (!replica.is_arriving()) continue;
    Promote(replica.id, &change);
    replica.incoming = is_pair;
    RemoveJointly(std::exchange(replica.replaces, {}), &change);
  }
  return change;
}

ReplicaChange WithoutReplica(const range::RangeDescriptor& descriptor, raft::ReplicaId id,
                             kv::NodeId partner) {
  ReplicaChange change = NextGeneration(descriptor);
  if (const range::ReplicaDescriptor* const second = descriptor.FindNode(partner)) {
    RemoveJointly(id, &change);
    RemoveJointly(second->id, &change);
  } else {
    Remove(id, &change);
  }
  return change;
}

}  // namespace steno::cluster
