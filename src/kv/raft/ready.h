// What a replica wants done: the effects of Raft as data.
//
// The shell's duties for each Ready, taken in order:
//   1. Send `messages` at once, before or beside the disk write. In a kTimeoutNow, first set
//      lease_until to the highest time that leaders have served up to this one, which serves no
//      more; leave it where that is not known.
//   2. Write and sync, in one atomic step and in this order: install `snapshot`, append `entries`
//      (the log from entries[0].index on is replaced), `hard_state`. A commit index that changed
//      alone comes with the next hard state, unless a change of the configuration was applied.
//   3. Once this and every earlier Ready is durable: send `messages_after_persist` (also where this
//      Ready itself has nothing to write: they may speak of what an earlier one writes), and, if
//      persist_id is not 0, call Core::OnPersisted(persist_id). Later Readys may be taken
//      meanwhile.
//   4. Apply `committed` in order: Core::ApplyConfChange for each kConfChange entry, and
//      Core::OnApplied(index) when done. They are durable here. No more are handed out before that,
//      while other Readys may be taken.
// `snapshot` counts as applied when installed: call OnPersisted, then OnApplied(snapshot.index).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "kv/raft/types.h"

namespace steno::raft {

enum class Role : uint8_t { kFollower, kPreCandidate, kCandidate, kLeader };

// What may be lost.
struct SoftState {
  Role role = Role::kFollower;
  ReplicaId leader;  // nobody where unknown
  uint64_t term = 0;
  friend bool operator==(const SoftState&, const SoftState&) = default;
};

struct Ready {
  // Names what is to persist here; 0 if nothing.
  uint64_t persist_id = 0;
  std::optional<HardState> hard_state;  // if changed
  std::vector<Entry> entries;
  std::optional<SnapshotMeta> snapshot;
  std::vector<Message> messages;
  std::vector<Message> messages_after_persist;
  std::vector<Entry> committed;
  std::optional<SoftState> soft_state;  // if changed
  // Followers that no longer have entries which they had acknowledged. The leader sends them again.
  std::vector<ReplicaId> lost_entries;
};

}  // namespace steno::raft
