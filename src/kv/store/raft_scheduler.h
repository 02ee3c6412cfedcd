// RaftScheduler: drives the Raft groups of a store. It alone calls Replica::raft(), together with
// its LateApplies and the Quiescer.
//
//   requests ─┐                         1 ┌─► LogPipeline (one fsync a round) ─► acknowledged
//   messages ─┼─► Replica / raft::Core ─► Ready ─► messages ─► RaftOutbox ─► Messenger
//   ticks ────┘        strand           3 └─► committed entries ─► Apply ─► answers
//
// A round works in this order because the disk takes longest, and the followers' disks start only
// when the messages arrive.
//
// Clients' proposals gather while the log is being written, and while other requests are about to
// propose: they could not be written sooner, and followers need not hear of them sooner.
//
// Ranges share the log batch, the outbox and the row cache's budget. On the store's strand, except
// for Post.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "kv/store/late_applies.h"
#include "kv/store/quiescer.h"
#include "kv/store/raft_outbox.h"
#include "kv/store/snapshot_exchange.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class RaftScheduler {
 public:
  struct Hooks {
    // May add to the round's log batch, and may remove replicas.
    std::function<void()> before_log_write;
    std::function<void()> on_elected;
    // The engine holds the snapshot, and the replica still has its old state. May remove others.
    std::function<void(const range::Replica&)> on_snapshot_ingested;
    std::function<void(kv::RangeId)> on_snapshot_installed;
  };

  RaftScheduler(const StoreParts& parts, SnapshotExchange* snapshots, Quiescer* quiescer,
                Hooks hooks);

  // Runs `work` on the strand, unless the replica has been removed by then. Thread-safe.
  void Post(ReplicaHandle replica, Work work);
  // Schedules a round that includes the range.
  void Wake(kv::RangeId range);
  // The same for a client's proposal, which may wait for others.
  void OnProposed(kv::RangeId range);
  void TickAwake();
  // Steps a message into its replica, or drops it if the replica cannot keep up.
  void Deliver(kv::NodeId from, range::Replica* replica, raft::Message message);

  // Makes the next round persist the replica's commit index.
  void PersistCommit(range::Replica* replica);
  // See raft::Core::ForceCommit.
  void ForceCommit(range::Replica* replica);
  // Whether no log write is pending, and the replica has nothing to persist, send or apply.
  bool IsQuiet(const range::Replica& replica) const;
  // Makes a new replica report at least `lease_until` with its votes.
  static void RaiseLeaseUntil(range::Replica* replica, uint64_t lease_until);
  static raft::HardState HardStateOf(const range::Replica& replica);
  // Call it before the range's replica is removed.
  void Forget(kv::RangeId range) { late_applies_.Forget(range); }

 private:
  struct Turn {
    ReplicaHandle replica;
    raft::Ready ready;
  };

  bool AcceptsAppends(const range::Replica& replica) const;
  void NoteReady(kv::RangeId range);
  void WatchGathering();
  void SendGathered();
  void ProcessReady();
  void TakeTurns(std::vector<Turn>* round);
  void Persist(Turn* turn);
  void OnSnapshotInstalled(range::Replica* replica);
  void SendMessages(range::Replica* replica, std::vector<raft::Message> messages);
  kv::NodeId NodeOf(const range::Replica& replica, raft::ReplicaId other) const;

  const StoreParts& parts_;
  SnapshotExchange* const snapshots_;
  Quiescer* const quiescer_;
  const Hooks hooks_;
  RaftOutbox outbox_;
  LateApplies late_applies_;
  // Ranges that may have a Ready, ascending.
  std::vector<kv::RangeId> ready_;
  std::vector<kv::RangeId> spare_;  // empty; kept for its memory
  bool round_posted_ = false;
  // Ranges whose proposals gather (raft/core.h), until SendGathered.
  std::vector<kv::RangeId> gathering_;
  uint64_t gatherings_begun_ = 0;
  bool gathering_watched_ = false;
};

}  // namespace steno::store
