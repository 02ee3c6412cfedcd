// RangeDescriptor: which keys a range holds and where its replicas are.
//
// It is part of the range's replicated state: stored under keys::RangeDescriptor, changed only by
// applying what carries the next one: a configuration change, a split or an AdminCommand.
// `generation` grows with each change, and a range that is split off begins with that of the other
// one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/access.h"
#include "kv/api/types.h"
#include "kv/raft/quorum/replica_id.h"

namespace steno::range {

struct ReplicaDescriptor {
  kv::NodeId node;
  // Never reused: a replica that was removed and added again is another one.
  raft::ReplicaId id;
  // A learner in Raft: a non-voter, or a replica that a move is about to make a voter.
  bool learner = false;
  // It votes only in the old half of a joint configuration, and goes when that ends.
  bool outgoing = false;
  // The voter that leaves when this learner is promoted, so that any leader can finish the move.
  raft::ReplicaId replaces = {};
  // It is one of a pair of new voters, which vote only in the new half of a joint configuration.
  bool incoming = false;
  // It stays a learner, and is there to serve reads nearby.
  bool non_voter = false;
  // Its node was outside the goal's regions when the goal was set. Only such a replica may run
  // there, until the planner has moved it.
  bool outside = false;

  bool is_arriving() const { return learner && !non_voter; }
  bool is_voter() const { return !learner && !outgoing; }
  friend bool operator==(const ReplicaDescriptor&, const ReplicaDescriptor&) = default;
};

// The range serves nobody, because it is about to be merged into its left neighbor.
struct Freeze {
  kv::RangeId left;
  // The merge is valid only while the left range has this generation.
  uint64_t left_generation = 0;
  // Nothing was read or written above it.
  kv::Timestamp served_until;
  friend bool operator==(const Freeze&, const Freeze&) = default;
};

struct RangeDescriptor {
  kv::RangeId id;
  kv::Span span;
  std::vector<ReplicaDescriptor> replicas;  // by replica id
  uint64_t next_replica_id = 1;
  uint64_t generation = 0;
  // The number of voters that the planner wants; 0: the default.
  uint32_t replication_factor = 0;
  // Whether it, or a range that it was split from, has absorbed another.
  bool has_merged = false;
  // The range that begins at its end key. Invalid if no other range has ever begun there. A frozen
  // range thaws only if its left neighbor names it, since it may have been merged and split again.
  kv::RangeId right_neighbor = {};
  std::optional<Freeze> frozen = std::nullopt;
  // Its tablespace's goal, after Or(), and when the planner read that. No older goal replaces it.
  kv::PlacementGoal goal = {};
  kv::Timestamp goal_as_of = {};
  // A recovery has recreated it without knowing its goal, so it takes no rows until it is placed.
  bool unplaced = false;

  const ReplicaDescriptor* Find(raft::ReplicaId id) const;
  const ReplicaDescriptor* FindNode(kv::NodeId node) const;
  // The first arriving replica, so null unless a move is in progress. It skips non-voters.
  const ReplicaDescriptor* FindLearner() const;
  bool MayRunIn(const ReplicaDescriptor& replica, std::string_view region) const {
    return replica.outside || goal.Allows(region);
  }
  // Whether a replica in `region` gets log entries and snapshots. Outside the goal's regions, only
  // the voters that were there before do, because the quorum needs them.
  bool MaySendRowsTo(raft::ReplicaId replica_id, std::string_view region) const;
  // Whether this descriptor proves that `other` was merged away. A range keeps its first key for
  // life, so a later descriptor of another range can hold that key only after a merge.
  bool Supersedes(const RangeDescriptor& other) const {
    return id != other.id && generation > other.generation && span.Contains(other.span.start);
  }
  // As those outside of ranges know it. `leaseholder`: none where it is not known.
  kv::RangeInfo Info(kv::NodeId leaseholder) const;
  std::string Encode() const;
  static std::optional<RangeDescriptor> Decode(std::string_view bytes);
  // "r1 [\x02, \xff) n1:1 n2:2 n3:3(learner) gen=4"
  std::string ToString() const;
  friend bool operator==(const RangeDescriptor&, const RangeDescriptor&) = default;
};

// Only such ranges may merge.
inline bool HaveSameGoal(const RangeDescriptor& a, const RangeDescriptor& b) {
  return a.goal == b.goal && !a.unplaced && !b.unplaced;
}

}  // namespace steno::range
