// How a leader continues the moves that the planner orders, given what it knows of the other nodes.
// Pure functions; kv/cluster/placement.h has the steps.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kv/cluster/placement.h"
#include "kv/range/range_view.h"
#include "kv/store/messenger.h"

namespace steno::store {

struct ClusterView {
  kv::NodeId self;
  std::map<kv::NodeId, PeerStatus> peers;
  int64_t now_ns = 0;
  int64_t started_ns = 0;
  std::string region = {};  // this node's
};

// Whether the range's replica on `node` has answered its leader lately.
bool HasLiveFollowerOn(const range::RangeView& view, kv::NodeId node, int64_t now_ns);
// Whether a majority of the voters other than `removed` has answered a message that was sent at
// `since_ns` or later. True if `removed` is a learner. The voter on `partner` leaves too.
// REQUIRES: the view is a leader's.
bool HasQuorumWithout(const range::RangeView& view, raft::ReplicaId removed, int64_t since_ns,
                      kv::NodeId partner = {});

// The nodes of the replicas that do not answer the leader, or are far behind it.
std::vector<kv::NodeId> LaggingNodes(const range::RangeView& view, int64_t now_ns);

// A commit index of less than a second ago. A distant learner of a busy range is always many
// entries behind, so its lag is measured against this.
class RecentCommit {
 public:
  // Takes the present commit index, and returns the recent one.
  uint64_t Update(uint64_t commit, int64_t now_ns);

 private:
  uint64_t index_ = 0;
  int64_t until_ns_ = 0;
};

// How a leader goes on with a learner that the planner has added: it promotes the learner once that
// has caught up, and drops it if its node cannot take it for some time. `stuck_learners` keeps,
// between calls, since when that is so. Two learners are promoted together.
struct MoveStep {
  std::optional<cluster::ReplicaChange> change = std::nullopt;
  // The leader is the replica that leaves, so another voter should finish the move.
  bool transfers_lease = false;
};
MoveStep NextMoveStep(const range::RangeView& view, const ClusterView& cluster,
                      uint64_t recent_commit, std::map<raft::ReplicaId, int64_t>* stuck_learners);

}  // namespace steno::store
