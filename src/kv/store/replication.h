// Re-replication: the next membership change of a range, given what its leader knows of the other
// nodes. A pure function; kv/cluster/placement.h has the steps.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "kv/cluster/placement.h"
#include "kv/range/range_view.h"
#include "kv/store/messenger.h"

namespace steno::store {

struct ClusterView {
  kv::NodeId self;
  std::map<kv::NodeId, PeerStatus> peers;
  int64_t now_ns = 0;
  int64_t started_ns = 0;
  // See StoreOptions.
  int64_t replace_after_ns = 0;
};

// Whether the range's replica on `node` has answered its leader lately.
bool HasLiveFollowerOn(const range::RangeView& view, kv::NodeId node, int64_t now_ns);

// `damaged_learners` keeps, between calls, since when each learner's node has lost data.
std::optional<cluster::ReplicaChange> PlanReplicaChange(
    const range::RangeView& view, const ClusterView& cluster,
    std::map<raft::ReplicaId, int64_t>* damaged_learners);

}  // namespace steno::store
