// The settings of a replica.
#pragma once

#include <cstdint>

#include "kv/raft/limits.h"
#include "kv/raft/quorum/replica_id.h"
#include "kv/raft/types.h"

namespace steno::raft {

struct Config {
  ReplicaId id;
  // Monotonic time at construction.
  int64_t now_ns = 0;
  // For how long after that it elects nobody: the longest that it may have promised before.
  // REQUIRES: lease_duration_ns <= start_promise_ns <= kLeaseNsMax.
  int64_t start_promise_ns = kLeaseNsMax;
  // What the state machine has applied, and LogStorage's ConfState reflects.
  uint64_t applied_index = 0;

  // About how often Tick is called.
  int64_t tick_ns = 50'000'000;
  // A follower that hears nothing for a random number of ticks in [n, n + spread) campaigns; a
  // leader that hears from no quorum for n ticks steps down.
  // REQUIRES: election_ticks * tick_ns >= lease_duration_ns, election_ticks > heartbeat_ticks > 0,
  // election_spread_ticks > 0.
  int election_ticks = 15;
  int election_spread_ticks = 8;
  int heartbeat_ticks = 3;
  // For how long a voter that has heard from this replica as leader is to elect no other. A little
  // less than the shortest timeout, as others may have heard from the leader later than who
  // campaigns.
  int64_t lease_duration_ns = 700'000'000;
  // How far each node's monotonic clock may run from real time, in percent. The leader counts on
  // lease_duration_ns * (100 - d) / (100 + d): its clock slow, the voter's fast.
  int clock_drift_percent_max = 5;

  // A group that commits nothing for so long is stalled, and a follower that takes nothing is
  // stuck. A large entry gets more time, for slow links.
  int64_t stall_ns = 8'000'000'000;
  int64_t stall_ns_per_byte = 4'000;
  // A follower lags if it takes longer to get an entry that is committed.
  int64_t lag_ns = 2'000'000'000;

  // Followers learn a new commit index at once, in an empty append if nothing else travels. Else
  // with the next append or heartbeat, which saves a message for each write.
  bool eager_commit = false;

  uint64_t append_bytes_max = kRaftMessageBytesMax;
  int inflight_messages_max = kRaftInflightMax;
  uint64_t inflight_bytes_max = 8 * kRaftMessageBytesMax;
  uint64_t uncommitted_bytes_max = kRaftUncommittedBytesMax;
  // Committed entries in one Ready.
  uint64_t committed_bytes_max = 4 * kRaftMessageBytesMax;
  // A learner may become a voter if it misses at most so many committed entries, or gets them
  // within so much time.
  uint64_t promotion_lag_max = kRaftNearEntries;
  int64_t promotion_lag_ns = kRaftNearLagNs;

  // For how long after it sent a message the leader counts on the voter that has answered it.
  int64_t LeaseOfAnswerNs() const {
    return lease_duration_ns / (100 + clock_drift_percent_max) * (100 - clock_drift_percent_max);
  }
  // With a longer round trip to its quorum, a leader's lease lapses between two heartbeats.
  int64_t LeaseRoundTripMaxNs() const { return LeaseOfAnswerNs() - heartbeat_ticks * tick_ns; }
};

}  // namespace steno::raft
