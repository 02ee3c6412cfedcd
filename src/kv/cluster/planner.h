// The planner: decides where replicas go and which ranges merge. A pure function of the cluster's
// state, which the leaseholder of range 1 calls about once a second
// (server/cluster/placement_driver.h).
//
// It keeps no queue. Moves in flight are read from the descriptors, so a new planner continues
// where the last one stopped. In order of priority:
//
//   1. finish or abort merges, since a frozen range is unavailable
//   2. copy the goals of tablespaces into descriptors; all later steps obey the descriptor's
//   3. repair: ranges close to losing their quorum, missing replicas, decommissioned nodes, and
//      replicas outside their regions
//   4. meet `survive` and `home`, spread replicas over localities, leave disks that are filling
//      up, and add non-voters
//   5. move the empty ranges that a bulk load is about to fill to the least used nodes
//   6. start merges
//   7. balance load, then bytes, then follow clients, then balance the number of replicas
//
// A balancing move must narrow the gap between two nodes and widen none of higher priority, so a
// cluster whose load is steady reaches a state in which there are no orders.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kv/cluster/placement.h"
#include "kv/cluster/reports.h"

namespace steno::cluster {

struct NodeFacts {
  kv::NodeId id;
  std::string locality = {};  // "region=a,zone=b": the widest tier first
  bool reachable = true;
  bool lost = false;     // unreachable for so long that it is not waited for
  bool leaving = false;  // decommissioning, or removed
  bool accepts = true;   // see StoreReport
  bool damaged = false;
  uint32_t disk_percent = 0;
  friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};

struct RangeFacts {
  RangeReport report;
  kv::NodeId leader;
  uint32_t factor = kReplicationFactor;
  // Whether the boundary at its first key may be removed.
  bool mergeable = false;
  // The nodes whose replica has flushed the frozen descriptor.
  std::vector<kv::NodeId> frozen_on = {};
  // A replica whose data differs from the majority's.
  raft::ReplicaId corrupt = {};
  // A learner that was ordered and is not in the descriptor yet, and the voter that it replaces.
  kv::NodeId adding = {};
  raft::ReplicaId adding_for = {};
  // Earlier attempts have failed, so the next one has to wait.
  bool moves_later = false;
  bool merges_later = false;
  // The goal that the descriptor should have, and when it was read. Without that time, the
  // descriptor keeps its goal.
  kv::PlacementGoal goal = {};
  kv::Timestamp goal_as_of = {};
  // When that goal was last written. Planners that read earlier may have seen another one.
  kv::Timestamp goal_written = {};

  const range::RangeDescriptor& descriptor() const { return report.descriptor; }
};

// What a gateway has announced that it will load into a new range.
struct ExpectedLoad {
  int64_t bytes = 0;
  // The gateway is waiting for the range to be placed.
  bool waits = false;
};
// By the first key of the range.
using ExpectedLoads = std::map<kv::Key, ExpectedLoad>;

struct PlannerInput {
  std::vector<NodeFacts> nodes;
  // By first key. Some may be missing, but none overlap.
  std::vector<const RangeFacts*> ranges;
  // If not, the nodes' totals are wrong, and only repairs are planned.
  bool has_all_ranges = true;
  // Two ranges merge only if they hold less together.
  uint64_t merged_bytes_max = 0;
  kv::Timestamp now;
  ExpectedLoads loads = {};
};

struct PlannedOrder {
  kv::NodeId leader;
  Order order;
  const char* reason = "";
};

struct Plan {
  std::vector<PlannedOrder> orders;
  // Moves and merges that began earlier.
  int in_flight = 0;
  // The waiting loads whose ranges need no further move.
  std::vector<kv::Key> placed;
};

Plan MakePlan(const PlannerInput& input);
// Only the orders that complete or abort the merges in progress. They need no policy.
Plan PlanEndsOfMerges(const PlannerInput& input);

}  // namespace steno::cluster
