// RangeView: one replica's Raft status at one moment, as a plain value.
//
// The store's policies (log truncation, re-replication, leader balancing, health) read views, not
// replicas, so a test can give them any situation.
#pragma once

#include <algorithm>
#include <cstdint>

#include "absl/container/inlined_vector.h"
#include "kv/raft/limits.h"
#include "kv/range/descriptor.h"

namespace steno::range {

// A follower that has not answered for this long counts as absent.
inline constexpr int64_t kFollowerSilenceNs = 3'000'000'000;

// What a leader knows of another replica.
struct FollowerView {
  raft::ReplicaId id;
  uint64_t match = 0;
  uint64_t next = 0;
  uint64_t pending_snapshot = 0;
  bool probing = false;  // the leader is still looking for the end of its log
  bool gets_snapshot = false;
  // When the leader sent the latest message that it has answered; 0: it has answered none.
  int64_t acked_sent_at_ns = 0;
  // It lacks entries and has taken none for some seconds, although it may answer heartbeats.
  bool stuck = false;
  // It is seconds behind the commits, although it may be catching up.
  bool lags = false;
  // About how long it takes to get an entry that is committed.
  int64_t lag_ns = INT64_MAX;

  // Whether it is at most `entries` or a moment behind. A distant replica of a busy range always
  // lacks many entries.
  bool IsNear(uint64_t commit, uint64_t entries = kRaftNearEntries) const {
    return match + entries >= commit || lag_ns <= kRaftNearLagNs;
  }
  bool IsLive(int64_t now_ns) const {
    return acked_sent_at_ns != 0 && now_ns - acked_sent_at_ns <= kFollowerSilenceNs;
  }
};

struct RangeView {
  kv::RangeId range;
  raft::ReplicaId id;
  // Valid until the replica next applies something.
  const RangeDescriptor* descriptor = nullptr;
  bool leads = false;
  bool knows_leader = false;  // which may be this replica
  bool has_lease = false;
  bool transfers_leadership = false;
  bool joint = false;
  bool applying = false;  // committed entries or a snapshot
  size_t voters = 0;
  kv::NodeId leader_node;  // see check_read.h
  uint64_t term = 0;
  uint64_t commit = 0;
  uint64_t applied = 0;
  uint64_t last_index = 0;
  // Empty unless it leads.
  absl::InlinedVector<FollowerView, 3> followers = {};

  bool initialized() const { return !descriptor->replicas.empty(); }
  const FollowerView* Follower(raft::ReplicaId replica) const {
    const auto it = std::ranges::find(followers, replica, &FollowerView::id);
    return it == followers.end() ? nullptr : &*it;
  }
  const FollowerView* FollowerOn(kv::NodeId node) const {
    const ReplicaDescriptor* const replica = descriptor->FindNode(node);
    return replica == nullptr ? nullptr : Follower(replica->id);
  }
};

}  // namespace steno::range
