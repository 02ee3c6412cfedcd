// Survey: looks at all replicas of a store, for its metrics, its peers and the planner.
//
// A pass costs about a microsecond for each replica, so its period grows with their number, and
// more so while nothing changes. On the store's strand, except for published().
#pragma once

#include <cstdint>
#include <vector>

#include "kv/store/policies/gc_queue.h"
#include "kv/store/policies/placement_agent.h"
#include "kv/store/published_state.h"

namespace steno::store {

class Survey {
 public:
  // All outlive it.
  Survey(const StoreParts& parts, Quiescer* quiescer, PlacementAgent* agent,
         const LoadBalancer* balancer, GcQueue* gc_queue)
      : parts_(parts),
        quiescer_(quiescer),
        agent_(agent),
        balancer_(balancer),
        gc_queue_(gc_queue) {}

  // The other nodes, as this one sees them now. Thread-safe.
  ClusterView ViewOfCluster() const;
  // Makes a pass if one is due, and publishes the node's state in any case.
  void Tick(const ClusterView& cluster);
  int64_t started_ns() const { return started_ns_; }
  PublishedState& published() { return published_; }
  const PublishedState& published() const { return published_; }

 private:
  bool IsDue(const ClusterView& cluster);
  void Pass(const ClusterView& cluster);

  const StoreParts& parts_;
  Quiescer* const quiescer_;
  PlacementAgent* const agent_;
  const LoadBalancer* const balancer_;
  GcQueue* const gc_queue_;
  const int64_t started_ns_ = parts_.NowNs();
  PublishedState published_;
  NodeState state_;
  RangeCounts counts_;
  std::vector<kv::NodeId> live_peers_;
  int64_t passed_ns_ = INT64_MIN / 2;
  int64_t changed_ns_ = 0;
};

}  // namespace steno::store
