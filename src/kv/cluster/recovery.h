// Recovery from the permanent loss of a majority: a pure plan, made from the surviving replicas.
//
// For each key it takes the replica with the highest generation, and then the longest log. If that
// range has no quorum left, the replica's node becomes its only voter, under a replica id and a
// generation that the lost nodes cannot have reached. Keys that no survivor holds get an empty
// range. Writes that only the lost nodes had are gone. No row is copied to another node, and in a
// cluster with tablespaces a recovered range takes no new ones until it is within its regions.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "kv/range/descriptor.h"

namespace steno::cluster {

// More changes than a survivor can have missed. A recovery skips as many generations.
inline constexpr uint64_t kUnseenChanges = 1000;

struct SurvivingReplica {
  kv::NodeId node;
  range::RangeDescriptor descriptor;
  uint64_t commit = 0;
  uint64_t last_index = 0;
  // Survivors that cannot vote in this range, even if `descriptor` says so: they have no replica.
  std::set<kv::NodeId> absent_from = {};
};

struct RecoveredRange {
  // Its one replica is on the node that is to adopt it.
  range::RangeDescriptor descriptor;
  // Where the data comes from; null if no survivor has any. Points into the plan's input.
  const SurvivingReplica* source = nullptr;
};

// Whether the range, or one that it was split from, has lost its majority before. Also true after a
// thousand replica moves, which a cluster of one or two nodes does not make.
bool WasRecovered(const range::RangeDescriptor& descriptor);

// Returns the ranges to adopt, in the order in which to do so; those with the same source follow
// each other in key order. `survivors` is not empty. New ranges are numbered from `now_us`, because
// those of an earlier recovery may have left only tombstones.
std::vector<RecoveredRange> PlanRecovery(const std::vector<SurvivingReplica>& replicas,
                                         const std::set<kv::NodeId>& survivors, int64_t now_us);

}  // namespace steno::cluster
