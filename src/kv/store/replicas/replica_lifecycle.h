// ReplicaLifecycle: creates the replicas of a store (at startup, for a message from a leader, and
// after a split) and destroys them.
//
// A replica is destroyed only on proof: a committed descriptor that has dropped it or absorbed its
// range, or a leader's message for a higher replica id on this node.
//
// A split's engine write is durable only with the next flush. So the new range's log starts in the
// same log write that marks the split as committed, and after a crash the split is applied again
// before anybody hears of the new range:
//
//   split applied ─► one log write: old range: commit >= split │ new range: log starts ─► replica
//
// All methods are exclusive work, except for TryDeliver.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "kv/store/policies/space_reclaimer.h"
#include "kv/store/raft/raft_scheduler.h"
#include "kv/store/replicas/replica_marker.h"
#include "kv/store/replicas/replica_reaper.h"
#include "kv/store/store_parts.h"

namespace steno::store {

// Returns the generation that a descriptor must exceed to prove this replica on `node` obsolete. If
// it has applied its own removal, that descriptor is proof enough. REQUIRES: it is initialized.
uint64_t LastGenerationOf(const range::Replica& replica, kv::NodeId node);

class ReplicaLifecycle {
 public:
  struct Hooks {
    std::function<std::unique_ptr<range::ReplicaHost>(ReplicaHandle)> new_host;
    // Frees what other components keep of a replica that is about to be removed.
    std::function<void(kv::RangeId)> before_remove;
  };

  // `rng` seeds the replicas.
  ReplicaLifecycle(const StoreParts& parts, RaftScheduler* scheduler, ReplicaMarker* marker,
                   Rng* rng, Hooks hooks);

  // Creates the replicas that the engine and the log hold. Returns false if the disk has failed.
  bool Load();
  // Routes a message to its replica, and creates that if the message calls for it.
  void OnMessage(kv::NodeId from, kv::RangeId range, raft::Message message);
  // The same from the range's shard. Returns false and leaves the message alone if it may create or
  // replace a replica.
  bool TryDeliver(kv::NodeId from, kv::RangeId range, raft::Message* message);
  void OnSplit(range::Split split);
  // Starts the logs of the ranges that were split off those of `shard`, in the batch that its round
  // is about to write.
  void StartLogs(size_t shard);
  // See ReplicaSet::Remove. Work in flight for the replica is dropped, but an engine write that has
  // begun still completes.
  void Remove(kv::RangeId range);

  // Destroys the replica if its own descriptor has dropped it and no election can need it, and
  // frees an uninitialized one that no leader wants. Call it about once a second for each awake
  // replica.
  void Review(kv::RangeId range);
  // Destroys the range's replica if `proof`, a committed descriptor, shows that it is obsolete.
  void OnNotice(kv::RangeId range, const range::RangeDescriptor& proof);
  // The left range has applied the merge.
  void OnMerged(kv::RangeId right) { Destroy(right, kMergedAway); }
  // Cleans up what the snapshot in the engine has made obsolete; `replica` has its old state.
  void OnSnapshotIngested(const range::Replica& replica);
  // Makes this node the only replica of each piece, with whatever the engine holds of its keys, in
  // place of the replicas that hold them now (kv/cluster/recovery.h). A crash leaves all pieces or
  // none. Unavailable: try again.
  absl::Status Adopt(const std::vector<range::RangeDescriptor>& pieces);
  // Call it about once a second.
  void DeleteRemains() { reaper_.Run(); }
  // Frees the disk space of deleted keys.
  void Reclaim(const kv::Span& span);

 private:
  std::map<kv::RangeId, raft::ReplicaId> FindObsolete(const std::set<kv::RangeId>& ranges) const;
  raft::ReplicaId ReplicaIdOf(kv::RangeId range) const;
  void RepairLogAfterSnapshot(kv::RangeId range);
  range::Replica* Create(kv::RangeId range, raft::ReplicaId id,
                         std::shared_ptr<range::Inherited> inherited = nullptr);
  range::Replica* CreateFor(kv::RangeId range, const raft::Message& message);
  void CreateAfterSplit(kv::RangeId range);
  range::Replica* OnHigherId(range::Replica* replica, const raft::Message& message);
  void Retire(range::Replica* replica, raft::ReplicaId tombstone);
  void Destroy(kv::RangeId range, raft::ReplicaId tombstone);
  void OnReplaced(kv::RangeId range, raft::ReplicaId id);

  const StoreParts& parts_;
  RaftScheduler* const scheduler_;
  ReplicaMarker* const marker_;
  Rng* const rng_;
  const Hooks hooks_;
  const std::shared_ptr<range::ProposalBudget> proposal_budget_ =
      std::make_shared<range::ProposalBudget>(parts_.options.tuning.raft_buffer_bytes);
  SpaceReclaimer space_reclaimer_{parts_.options.engine, parts_.options.collector, &parts_.strand};
  ReplicaReaper reaper_{parts_, [this](const kv::Span& span) { Reclaim(span); }};
  std::set<kv::RangeId> logs_to_start_;
};

}  // namespace steno::store
