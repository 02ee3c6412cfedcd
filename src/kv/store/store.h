// Store: the replicas of one node, and the components that run them.
//
//   ReplicaSet         owns the replicas; ReplicaLifecycle creates and removes them
//   RaftScheduler      ticks, the Ready loop, group commit; SnapshotExchange streams snapshots
//   StoreHealth        whether the clock and the disk allow serving and writing
//   Quiescer           stops the ticks of idle ranges
//   TimeCloser         closed timestamps, for reads at followers; ReadLeaseBroker for fresh ones
//   PlacementAgent     carries out the planner's orders
//   LogKeeper, GcQueue, LoadBalancer, Survey     background jobs, run by the tick
//
// Everything that touches a replica runs on the store's strand, so replicas need no locks. Ranges
// are divided among its shards by id. Requests, Raft messages and applying commands run on the
// range's shard, in parallel with other shards; if the shard is idle, on the caller's thread. What
// concerns several ranges (ticks, splits, merges, snapshots, background jobs) is exclusive work,
// and so is every method of a component that does not say otherwise.
//
// Thread-safe unless said otherwise.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/store/policies/gc_queue.h"
#include "kv/store/policies/load_balancer.h"
#include "kv/store/raft/log_keeper.h"
#include "kv/store/range_status.h"
#include "kv/store/replicas/bootstrap.h"
#include "kv/store/replicas/replica_lifecycle.h"
#include "kv/store/replicas/store_host.h"
#include "kv/store/survey.h"

namespace steno::store {

struct GcHorizonInput;

class Store {
 public:
  explicit Store(StoreOptions options);
  Store(const Store&) = delete;
  ~Store();

  // Loads the replicas and starts ticking. Once.
  void Start();
  // From now on leadership is given away, and not asked for.
  void Drain();
  // Publishes the descriptors of the led ranges again, because lookups may have lost them.
  void RepublishDescriptors();
  // True once this node leads no range (or is the only replica).
  void WhenDrained(Work done);

  // Calls `done` exactly once, on any thread, possibly before returning.
  // `from`: the node that asks, if it is another one.
  void Execute(kv::BatchRequest request, range::Replica::Done done,
               std::optional<kv::NodeId> from = std::nullopt);
  // See kv::LocalReads.
  bool TryRead(const kv::LocalRead& read, kv::LocalValue* value);
  void OnRaft(kv::NodeId from, std::vector<RaftMessage> messages);
  void OnSnapshotChunk(kv::NodeId from, SnapshotChunk chunk);
  void OnSnapshotAck(kv::NodeId from, SnapshotAck ack);
  void OnStoreHeartbeat(kv::NodeId from, std::string heartbeat);
  void OnClosedUpdate(kv::NodeId from, std::string update);
  void OnReadLease(kv::NodeId from, std::string_view message);
  // See kv::LocalReads.
  kv::Borrowed Borrows(kv::RangeId range, kv::KeyView key, bool is_first) {
    return followers_.leases.NoteRead(range, key, is_first);
  }
  // See LoadBalancer.
  void NoteSent(const kv::BatchRequest& request) { balancer_.NoteSent(request); }
  // See EntryWaiters.
  void AwaitEntry(const kv::AwaitedEntry& entry, const Promise<bool>& committed) {
    scheduler_.AwaitEntry(entry, committed);
  }
  // See kv::Db.
  kv::Timestamp StaleReadTime(int64_t max_staleness_us) {
    return followers_.closer.StaleReadTime(max_staleness_us);
  }
  // Calls `done` on the strand.
  void OnPlannerRequest(cluster::PlannerRequest request,
                        absl::AnyInvocable<void(cluster::StoreReport)> done);

  // The steps of a recovery from a lost quorum (kv/cluster/recovery.h). Call `done` on the strand.
  void ForceCommit(kv::RangeId range, std::function<void(absl::Status)> done);
  void Adopt(std::vector<range::RangeDescriptor> pieces, std::function<void(absl::Status)> done);

  // Frees the range's replica, with work in flight or not. Its data and its log stay on disk, so
  // the next start loads it again.
  void RemoveReplica(kv::RangeId range);

  // What peers are told and what metrics are, as of the last tick, and how often the loop has
  // turned. Thread-safe, and wait for neither the strand nor the disk.
  NodeState state() const { return survey_.published().state(); }
  RangeCounts range_counts() const { return survey_.published().counts(); }
  uint64_t turns() const { return survey_.published().turns(); }
  int64_t longest_delay_ns() const { return survey_.published().longest_delay_ns(); }
  size_t CountPeersWithLostEntries() const { return health_.CountPeersWithLostEntries(); }
  // Only for its thread-safe methods.
  const ClockBound& clock_bound() const { return health_.clock_bound(); }
  int64_t ClosedAgeUs() const { return followers_.closer.ClosedAgeUs(); }
  uint64_t follower_reads() const { return followers_.closer.follower_reads(); }
  GcStats gc_stats() const { return gc_queue_.stats(); }
  // No transaction of any node reads below it, now or later. Zero: it is not known. Thread-safe.
  kv::Timestamp ReadsFrom() const;
  // Returns the GcHorizon that this store would use for a range that it leads.
  kv::Timestamp CollectableUpTo() const;

  // Gives the state of every range to `done`, on the strand.
  void Status(std::function<void(std::vector<RangeStatus>)> done);
  // Likewise who has locks in the ranges that this node leads, and who waits for them.
  void LockClaims(int64_t max, std::function<void(std::vector<kv::LockClaim>)> done);

 private:
  void Tick(int64_t due_ns);
  void Maintain();
  void Visit(kv::RangeId range, bool measures);
  void Serve(kv::BatchRequest request, range::Replica::Done done, kv::NodeId gateway);
  void RefuseWithoutReplica(kv::BatchRequest request, range::Replica::Done done);
  void Deliver(size_t shard, kv::NodeId from, std::vector<RaftMessage> messages);
  void PublishDescriptor(const range::Replica& replica);
  void OnSplit(range::Split split);
  void Forget(kv::RangeId range);
  std::optional<GcHorizonInput> HorizonInput() const;

  StoreOptions options_;
  Strand strand_;
  // All below: on the strand.
  LogPipeline pipeline_;
  ReplicaSet replicas_;
  StoreHealth health_;
  const StoreParts parts_{options_, strand_, pipeline_, replicas_, health_};
  ReplicaMarker marker_;
  SnapshotExchange snapshots_;
  Quiescer quiescer_;
  RaftScheduler scheduler_;
  ReplicaLifecycle lifecycle_;
  LogKeeper log_keeper_{parts_};
  LoadBalancer balancer_{parts_};
  FollowerServices followers_;
  GcQueue gc_queue_;
  PlacementAgent agent_;
  Survey survey_{parts_, &quiescer_, &agent_, &balancer_, &gc_queue_};
  const StoreHost::Services services_;
};

}  // namespace steno::store
