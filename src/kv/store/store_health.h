// StoreHealth: whether this node may serve, lead and write, judged by its clock and its disk.
// Shards may call the const methods. All else is exclusive work.
#pragma once

#include <set>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "kv/store/clock_bound.h"
#include "kv/store/damage_watch.h"
#include "kv/store/disk_space.h"
#include "kv/store/policies/impairment.h"
#include "kv/store/replicas/replica_set.h"
#include "kv/store/store_options.h"

namespace steno::store {

class StoreHealth {
 public:
  // All outlive it.
  StoreHealth(const StoreOptions* options, Strand* strand, const ReplicaSet* replicas);

  // See range::ReplicaHost for these three.
  // The only copy of a range is served even if other data is damaged: pass the range to ask for it.
  absl::Status CheckServing(kv::RangeId range = {}) const;
  bool IsClockConfirmed() const;
  absl::Status CheckWriting(range::Footprint footprint) const;
  // OK if the clock is good, and the other nodes have confirmed it where they are needed.
  absl::Status CheckClock() const;
  // Each tick. Raises the floor of a confirmed clock that is far behind the stored timestamps.
  void PollClock();
  void PollDamage(int64_t now_ns);
  // Logs when the disk fills up or has space again.
  void PollDiskSpace();
  // Whether the log's latest write was too slow for an election.
  bool IsLogSlow() const;
  // About once a second.
  void PollImpairment();
  const Impairment& impairment() const { return impairment_; }

  // `peer` has lost Raft entries that it had acknowledged. These two are thread-safe.
  void NoteLostEntries(kv::NodeId peer) ABSL_LOCKS_EXCLUDED(mu_);
  // Counts those that still run. A node with a new store has a new id.
  size_t CountPeersWithLostEntries() const ABSL_LOCKS_EXCLUDED(mu_);

  ClockBound& clock_bound() { return clock_bound_; }
  const ClockBound& clock_bound() const { return clock_bound_; }
  const DiskSpace& disk_space() const { return disk_space_; }
  void OnDataLost(const absl::Status& status) { damage_watch_.OnDataLost(status); }
  const DamageWatch& damage_watch() const { return damage_watch_; }
  void Drain() { draining_ = true; }
  bool draining() const { return draining_; }

 private:
  void RaiseFloorIfBehind();

  const StoreOptions& options_;
  const ReplicaSet& replicas_;
  ClockBound clock_bound_;
  DiskSpace disk_space_;
  DamageWatch damage_watch_;
  Impairment impairment_{options_.tuning.impairment_samples};
  // Whether no range here has another voter. Kept up to date only while the data is suspect.
  bool has_only_copy_ = false;
  // Whether this node is the only voter of the first range, so that it may have no peer to ask.
  bool is_self_sufficient_ = false;
  bool draining_ = false;
  mutable absl::Mutex mu_;
  std::set<kv::NodeId> peers_with_lost_entries_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::store
