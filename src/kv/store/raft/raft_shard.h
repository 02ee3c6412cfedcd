// RaftShard: the Ready loop for the replicas of one shard.
//
//   requests ─┐                         1 ┌─► LogPipeline (one fsync a round) ─► acknowledged
//   messages ─┼─► Replica / raft::Core ─► Ready ─► messages ─► RaftOutbox ─► Messenger
//   ticks ────┘                         3 └─► committed entries ─► Apply ─► answers
//
// A round works in this order because the disk takes longest, and the followers' disks start only
// when the messages arrive.
//
// Clients' proposals gather while the log is being written, and while other requests are about to
// propose: they could not be written sooner, and followers need not hear of them sooner.
//
// A round that installs a snapshot or starts the log of a new range touches other replicas, so it
// runs as exclusive work. Call the methods from the shard's work, or from exclusive work.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "kv/store/raft/entry_waiters.h"
#include "kv/store/raft/late_applies.h"
#include "kv/store/raft/quiescer.h"
#include "kv/store/raft/raft_outbox.h"
#include "kv/store/replicas/snapshot_exchange.h"
#include "kv/store/store_parts.h"

namespace steno::store {

// All but on_elected are called from exclusive work.
struct RaftHooks {
  // May add to the log batch of the shard's round, and may remove replicas.
  std::function<void(size_t shard)> before_log_write;
  std::function<void()> on_elected;
  // The engine holds the snapshot, and the replica still has its old state. May remove others.
  std::function<void(const range::Replica&)> on_snapshot_ingested;
  std::function<void(kv::RangeId)> on_snapshot_installed;
};

class RaftShard {
 public:
  RaftShard(const StoreParts& parts, size_t shard, SnapshotExchange* snapshots, Quiescer* quiescer,
            RaftHooks hooks);

  // Schedules a round that includes the range.
  void Wake(kv::RangeId range);
  // The same for a round that runs as exclusive work.
  void WakeExclusively(kv::RangeId range);
  // The same for a client's proposal, which may wait for others.
  void OnProposed(kv::RangeId range);
  void Forget(kv::RangeId range) { late_applies_.Forget(range); }
  EntryWaiters& entry_waiters() { return entry_waiters_; }

 private:
  struct Turn {
    ReplicaHandle replica;
    raft::Ready ready;
  };

  void NoteReady(kv::RangeId range);
  void EndGatheringAfterWrite();
  void WatchGathering();
  void SendGathered();
  void ProcessReady();
  void AnswerEarly();
  void TakeTurns(std::vector<Turn>* round);
  void Persist(Turn* turn);
  void InstallSnapshot(const range::Replica& replica, Turn* turn);
  void AppendToLog(const range::Replica& replica, Turn* turn);
  Work AfterPersist(Turn* turn);
  void SendMessages(range::Replica* replica, std::vector<raft::Message> messages);
  void SendSnapshot(ReplicaHandle handle, raft::Message request, kv::NodeId to);
  kv::NodeId NodeOf(const range::Replica& replica, raft::ReplicaId other) const;

  const StoreParts& parts_;
  const size_t shard_;
  SnapshotExchange* const snapshots_;
  Quiescer* const quiescer_;
  const RaftHooks hooks_;
  RaftOutbox outbox_;
  LateApplies late_applies_;
  EntryWaiters entry_waiters_;
  // Ranges that may have a Ready, ascending.
  std::vector<kv::RangeId> ready_;
  std::vector<kv::RangeId> spare_;  // empty; kept for its memory
  bool round_posted_ = false;
  // Ranges that wait for an exclusive round, which is posted if there are any.
  std::vector<kv::RangeId> exclusive_;
  // Ranges whose proposals gather (raft/core.h), until SendGathered.
  std::vector<kv::RangeId> gathering_;
  uint64_t gatherings_begun_ = 0;
  bool gathering_watched_ = false;
};

}  // namespace steno::store
