// What a leader does if its followers answer heartbeats but take no entries.
#pragma once

#include "kv/range/replica_parts.h"

namespace steno::range {

// Followers that are only slow get longer than a node lets its engine stall (server/disk_watch.h).
inline constexpr int kSlowStallPeriods = 8;

// Whether the voters whose nodes run and have space are a majority.
inline bool HasWritableMajority(const ReplicaParts& parts, bool with_self) {
  int voters = 0;
  int writable = 0;
  for (const ReplicaDescriptor& replica : parts.state.descriptor().replicas) {
    if (!replica.is_voter()) continue;
    ++voters;
    const bool is_self = replica.node == parts.options.node;
    if (is_self ? with_self : parts.host().TakesWrites(replica.node)) ++writable;
  }
  return 2 * writable > voters;
}

// Whether waiting for a commit is of no more use.
inline bool CannotCommit(const ReplicaParts& parts) {
  if (!parts.raft.IsStalled()) return false;
  return !HasWritableMajority(parts, /*with_self=*/true) || parts.raft.IsStalled(kSlowStallPeriods);
}

// Whether the leader itself is the likely cause, as when its network drops large packets. It cannot
// transfer its lease then, because no follower has its whole log.
inline bool ShouldStepDown(const ReplicaParts& parts) {
  return parts.raft.IsStalled(kSlowStallPeriods) && HasWritableMajority(parts, /*with_self=*/false);
}

}  // namespace steno::range
