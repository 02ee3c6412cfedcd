// What a store reports of its ranges: to administrators, to its peers and to health checks. Pure
// functions of RangeViews.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "kv/range/replica_parts.h"
#include "kv/store/policies/replication.h"
#include "kv/store/published_state.h"

namespace steno::store {

struct RangeStatus {
  kv::RangeId range;
  range::RangeDescriptor descriptor;  // empty: the replica waits for its state
  bool leader = false;
  bool serves = false;
  bool defers_writes = false;  // see range::Replica
  bool quiescent = false;
  uint64_t term = 0;
  uint64_t commit = 0;
  uint64_t applied = 0;
  uint64_t last_index = 0;
  uint64_t log_bytes = 0;
  int64_t pending_requests = 0;
  kv::NodeId leader_node;
  uint32_t voters = 0;
  // Voters that are up to date, of those that there should be. The leader's to tell.
  uint32_t voters_current = 0;
  uint32_t voters_wanted = 0;
  range::ReplicaStats stats;
};

// Fills the fields that follow from the view.
RangeStatus StatusOf(const range::RangeView& view, const ClusterView& cluster);

// Counts the ranges, and sets the fields of `state` that depend on them.
RangeCounts Summarize(std::span<const range::RangeView> views, const ClusterView& cluster,
                      NodeState* state);

// The nodes that hold replicas of ranges with a known leader. A replica without one may have been
// replaced long ago, and its descriptor be outdated.
std::vector<kv::NodeId> NodesOfLedRanges(std::span<const range::RangeView> views);

}  // namespace steno::store
