// RaftScheduler: drives the Raft groups of a store, on one RaftShard for each shard of the strand.
// It alone calls Replica::raft(), together with its shards and the Quiescer.
//
// A method that names a range or a replica must be called from that range's shard, or from
// exclusive work, unless it is marked thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>

#include "kv/store/raft/raft_shard.h"

namespace steno::store {

class RaftScheduler {
 public:
  RaftScheduler(const StoreParts& parts, SnapshotExchange* snapshots, Quiescer* quiescer,
                const RaftHooks& hooks);

  // Runs `work` on the replica's shard, unless the replica has been removed by then. Thread-safe.
  void Post(ReplicaHandle replica, Work work);
  // The same as exclusive work.
  void PostExclusive(ReplicaHandle replica, Work work);
  // Runs work that has come from another node. The caller also receives for the other shards, so
  // it runs such work itself for at most half of the time. Thread-safe.
  void Receive(size_t shard, Work work);

  // See RaftShard.
  void Wake(kv::RangeId range) { ShardOf(range).Wake(range); }
  void OnProposed(kv::RangeId range) { ShardOf(range).OnProposed(range); }
  // From exclusive work.
  void TickAwake();
  // Steps a message into its replica, or drops it if the replica cannot keep up.
  void Deliver(kv::NodeId from, range::Replica* replica, raft::Message message);

  // Persists the replica's commit index no later than its shard's next exclusive round, and
  // schedules one.
  void PersistCommit(range::Replica* replica);
  // See raft::Core::ForceCommit.
  void ForceCommit(range::Replica* replica);
  // Whether no log write is pending, and the replica has nothing to persist, send or apply.
  bool IsQuiet(const range::Replica& replica) const;
  // Makes a new replica report at least `lease_until` with its votes.
  static void RaiseLeaseUntil(range::Replica* replica, uint64_t lease_until);
  static raft::HardState HardStateOf(const range::Replica& replica);
  // Call it before the range's replica is removed.
  void Forget(kv::RangeId range) { ShardOf(range).Forget(range); }
  // See EntryWaiters. Thread-safe.
  void AwaitEntry(const kv::AwaitedEntry& entry, const Promise<bool>& committed);

 private:
  RaftShard& ShardOf(kv::RangeId range) { return shards_[parts_.replicas.ShardOf(range)]; }
  bool AcceptsAppend(const range::Replica& replica, const raft::Message& append) const;

  const StoreParts& parts_;
  Quiescer* const quiescer_;
  std::deque<RaftShard> shards_;
  // Until then Receive() leaves all work to the executor.
  std::atomic<int64_t> hands_off_until_ns_ = INT64_MIN;
};

}  // namespace steno::store
