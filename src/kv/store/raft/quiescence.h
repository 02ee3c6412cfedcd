// The state that quiescer.h keeps for one replica, and for one pair of stores.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "kv/api/types.h"
#include "kv/raft/quorum/replica_id.h"

namespace steno::store {

// What a follower's store has promised a leader's store, in one epoch. The values only grow.
struct Support {
  kv::NodeId leader;
  uint64_t epoch = 0;
  int64_t promised_until_ns = 0;
  uint64_t lease_until = 0;
  bool ended = false;
};

// The same as the leader's store knows it from the answers.
struct Credit {
  uint64_t epoch = 0;
  int64_t acked_sent_at_ns = 0;
  uint64_t lease_until = 0;  // which the follower has on disk
};

struct Quiescence {
  enum class State : uint8_t { kAwake, kLeader, kFollower };

  State state = State::kAwake;
  uint64_t term = 0;
  // The last log index, when it was last seen.
  uint64_t index = 0;
  // Awake: since when it is idle. Quiescent: since when it is that, by the leader's clock.
  int64_t since_ns = 0;
  // The Quiescer's version when the replica last got the values below.
  uint64_t synced = 0;
  // A follower's.
  std::shared_ptr<const Support> support;
  // A leader's: one for each follower that has confirmed.
  absl::InlinedVector<std::pair<raft::ReplicaId, std::shared_ptr<const Credit>>, 2> credits;
};

}  // namespace steno::store
