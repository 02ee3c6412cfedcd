// Store: the replicas of one node, and the loop that turns them.
//
//   requests ─┐                         1 ┌─► LogPipeline (one fsync a round) ─► acknowledged
//   messages ─┼─► Replica / raft::Core ─► Ready ─► messages ─► RaftOutbox ─► Messenger
//   ticks ────┘        strand           3 └─► committed entries ─► Apply ─► answers
//
// In this order, as the disk takes longest, and others' disks begin when they hear of it.
//
// What clients propose gathers while the log is being written, and while others may be about to
// propose something too: it could not be written before, and followers need not hear of it before.
//
// Everything that touches a replica runs on one strand, so replicas need no locks. A request whose
// strand is idle runs on the caller's thread: a read that meets nobody costs no hand-over.
//
// Where a range is split, its replicas bring the new one (range/split.h). The engine's part of that
// is durable with its next flush only; so the new range's log begins in the same write that has the
// log of the old one say that the split is committed, and the split is applied again after a crash
// before anybody hears of the new range:
//
//   split applied ─► one log write: old range: commit >= split │ new range: log begins ─► replica
//
// The store also keeps the node's promises about time over restarts: it persists a bound on the
// hybrid time that the node may have used (clock_bound.h), and serves nothing until its clock has
// passed the bound of its previous life.
//
// Thread-safe unless said otherwise.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.h"
#include "kv/api/cluster_features.h"
#include "kv/storage/raft_log.h"
#include "kv/store/clock_bound.h"
#include "kv/store/disk_space.h"
#include "kv/store/gc_queue.h"
#include "kv/store/log_pipeline.h"
#include "kv/store/messenger.h"
#include "kv/store/published_state.h"
#include "kv/store/snapshots.h"
#include "kv/store/tuning.h"
#include "runtime/executor.h"
#include "runtime/strand.h"

namespace steno::cluster {
class ClockMonitor;
struct VoterCount;
}  // namespace steno::cluster
namespace steno::storage {
class Engine;
}
namespace steno::hlc {
class HybridClock;
}

namespace steno::store {

class DamageWatch;
class LateApplies;
class RaftOutbox;
class Gateways;
class SpaceReclaimer;
class SplitQueue;

// The range that a cluster begins with.
inline constexpr kv::RangeId kFirstRange(1);
// Stands for the replicas of a node that has, or had, several ranges, or not all keys.
inline constexpr raft::ReplicaId kSeveralReplicas(UINT64_MAX);

// Which replica a node is in each range.
using ReplicaIds = std::map<kv::RangeId, raft::ReplicaId>;

struct StoreOptions {
  kv::NodeId node;
  storage::Engine* engine = nullptr;
  storage::RaftLog* log = nullptr;
  hlc::HybridClock* clock = nullptr;
  cluster::ClockMonitor* clock_monitor = nullptr;
  Executor* executor = nullptr;
  BlockingRunner* log_writer = nullptr;
  // For flushing the engine, and what else takes it long.
  BlockingRunner* background = nullptr;
  // For applying large commands.
  BlockingRunner* applier = nullptr;
  // For looking for old versions, and for compactions.
  BlockingRunner* collector = nullptr;
  Messenger* messenger = nullptr;
  // The disk failed, or its content is damaged: the node must end without another word.
  std::function<void(absl::Status)> on_fatal;
  // Data of the store is lost, and the cluster waits for other replicas in the place of its own, of
  // these ids: the node must end, call EmptyStore, and begin anew. May be empty: it stays as it is.
  std::function<void(const ReplicaIds&)> on_replaced;
  // Notes, durably and apart from the store, which replica this node is about to be, or
  // kSeveralReplicas: one number cannot say what the node was in each range, so if it loses its
  // store then, it comes back as a new node only. May be empty.
  std::function<absl::Status(raft::ReplicaId)> on_replica;
  // Set: the node's store cannot be read, and engine and log are empty ones in its place. It was
  // this replica, which must never speak again, and waits for another one.
  raft::ReplicaId lost_replica;
  // Bytes that the disk has left, and how many of them are not for writes; see disk_space.h.
  std::function<int64_t()> free_bytes;
  int64_t reserve_bytes = 0;
  Rng rng = Rng(0);

  int64_t tick_ns = raft::Config().tick_ns;
  Tuning tuning;
  // How old versions become before they are collected; nothing: not known yet. May be empty.
  std::function<std::optional<int64_t>()> gc_ttl_us;
  // No transaction of this node reads below it, now or later.
  std::function<kv::Timestamp()> reads_from;
  // Writes down what a range is, for those who look for it, and tells whether it did. Called on the
  // strand, and must not block; `done` may come on any thread. May be empty.
  std::function<void(kv::RangeInfo range, absl::AnyInvocable<void(bool)> done)> write_down;
  // Runs work once those are done with what waits now who may propose something, or after a
  // millisecond or two: one message and one write carry any number of proposals. May be empty.
  std::function<void(Work work)> put_off;
  // How much a range may hold before it is split, and what splits it; see split_queue.h. May be
  // empty.
  std::function<int64_t()> range_max_bytes;
  std::function<void(kv::Key, absl::AnyInvocable<void(bool)> done)> split;
  const kv::ClusterFeatures* features = kv::AllFeatures();
  // How long a node is silent before its replica is given to another; 0: never.
  int64_t replace_after_ns = 0;
  // Transactions over several ranges have left these intents, and their gateways seem to have
  // ended: somebody has to settle them. Must not block. May be empty: who meets one does.
  std::function<void(std::vector<kv::IntentInWay>)> on_left_behind;
  // Somebody waits for an intent: the gateway of its transaction is to know. Must not block. May
  // be empty: the gateway settles what it has committed all the same, some milliseconds later.
  std::function<void(const kv::IntentMet&)> on_intent_met;
};

struct RangeStatus {
  kv::RangeId range;
  range::RangeDescriptor descriptor;  // empty: the replica waits for its state
  bool leader = false;
  bool serves = false;
  bool defers_writes = false;  // see range::Replica
  uint64_t term = 0;
  uint64_t commit = 0;
  uint64_t applied = 0;
  uint64_t last_index = 0;
  uint64_t log_bytes = 0;
  int64_t pending_requests = 0;
  kv::NodeId leader_node;
  uint32_t voters = 0;
  // Voters that are up to date, of those that there should be. The leader's to tell.
  uint32_t voters_current = 0;
  uint32_t voters_wanted = 0;
  range::ReplicaStats stats;
};

// The content of a new cluster's first store: range 1, on this node alone, holding `writes`; with
// `borders`, which ascend, a range from each of them on, too: 2, 3, ... Durable when it returns.
// The identity file is written after it, by the caller.
// FailedPrecondition: the engine or the log holds a range already; both are as they were.
absl::Status BootstrapStore(storage::Engine* engine, storage::RaftLog* log, kv::NodeId node,
                            const std::vector<kv::Write>& writes, kv::Timestamp at,
                            const std::vector<kv::Key>& borders = {});

// DataLoss: engine and log do not belong together, as one has lost its latest part.
absl::Status CheckStore(const storage::Engine& engine, const storage::RaftLog& log);

// Leaves an engine that holds nothing and this log as the store of these replicas, which wait for
// their state. Durable when it returns.
absl::Status EmptyStore(storage::Engine* engine, storage::RaftLog* log, const ReplicaIds& ids);

struct GcHorizonInput;

class Store : public range::ReplicaHost {
 public:
  explicit Store(StoreOptions options);
  ~Store() override;

  // Loads the replicas and starts ticking. Once.
  void Start();
  // From now on leadership is given away, and not asked for.
  void Drain();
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

  // What peers are told and what metrics are, as of the last tick, and how often the loop has
  // turned. Thread-safe, and wait for neither the strand nor the disk.
  NodeState state() const { return published_.state(); }
  RangeCounts range_counts() const { return published_.counts(); }
  uint64_t turns() const { return published_.turns(); }
  int64_t longest_delay_ns() const { return published_.longest_delay_ns(); }
  GcStats gc_stats() const { return gc_queue_.stats(); }
  // No transaction of any node reads below it, now or later. Zero: it is not known. Thread-safe.
  kv::Timestamp ReadsFrom() const;

  // Gives the state of every range to `done`, on the strand.
  void Status(std::function<void(std::vector<RangeStatus>)> done);
  // Likewise who has locks in the ranges that this node leads, and who waits for them.
  void LockClaims(int64_t max, std::function<void(std::vector<kv::LockClaim>)> done);

  // ReplicaHost, on the strand.
  void RaftHasWork(kv::RangeId range) override;
  void OnProposed(kv::RangeId range) override;
  void RunLater(Work work) override { strand_.Post(std::move(work)); }
  void RunBlocking(Work blocking, Work done) override;
  void OnDiskFailure(const absl::Status& status) override { options_.on_fatal(status); }
  absl::Status CheckServing() override;
  absl::Status CheckWriting(range::Footprint footprint) override;
  void OnCleared(const kv::Span& span) override;
  void OnVersionsChanged(kv::RangeId range, const mvcc::VersionChanges& changes) override {
    gc_queue_.OnApplied(range, changes);
  }
  std::vector<kv::RangeInfo> RangesWith(const range::KeyBounds& keys) override;
  void OnLeftBehind(std::vector<kv::IntentInWay> intents) override {
    if (options_.on_left_behind) options_.on_left_behind(std::move(intents));
  }
  void OnIntentMet(const kv::IntentMet& met) override {
    if (options_.on_intent_met) options_.on_intent_met(met);
  }
  bool Has(kv::Feature feature) override { return options_.features->Has(feature); }
  void OnSplit(range::Split split) override;
  bool Leaves() override { return draining_; }
  bool MayLead(kv::NodeId node) override;

 private:
  range::Replica* Find(kv::RangeId range);
  void Take(kv::NodeId from, kv::RangeId range, raft::Message message);
  bool TakesAppends(const range::Replica& replica) const;
  range::Replica* Create(kv::RangeId range, raft::ReplicaId id,
                         std::shared_ptr<range::Inherited> inherited = nullptr);
  range::Replica* CreateFor(kv::RangeId range, const raft::Message& message);
  absl::Status NoteReplica(kv::RangeId range, raft::ReplicaId id);
  bool Overlaps(const SnapshotChunk& chunk) const;
  bool WillBringItself(const range::Replica& replica, raft::ReplicaId id);
  bool MayBringRanges(const range::Replica& replica) const;
  void BeginNewRanges();
  void MakeNewRange(kv::RangeId range);
  raft::ReplicaId ReplicaIdOf(kv::RangeId range) const;
  void RepairLogAfterSnapshot(kv::RangeId range);
  void NoteReady(kv::RangeId range);
  void ProcessReady();
  void SendGathered();
  void WatchGathering();
  void Persist(range::Replica* replica, raft::Ready* ready);
  void SendMessages(range::Replica* replica, std::vector<raft::Message> messages);
  void Tick(int64_t due_ns);
  bool MaintenanceIsDue() const;
  void WriteDown(const range::Replica& replica);
  void MaintainLogs();
  uint64_t MaintainLog(range::Replica* replica, uint64_t keep_bytes, uint64_t absent_bytes);
  uint64_t SpareForFollowers(const range::Replica& replica, uint64_t cut,
                             uint64_t absent_bytes) const;
  uint64_t CutThatLeaves(uint64_t range, uint64_t cut, uint64_t bytes) const;
  void MaintainReplicas(range::Replica* replica);
  bool Acknowledges(const range::Replica& replica, kv::NodeId node) const;
  kv::NodeId LearnerInVain(const range::Replica& replica,
                           const std::map<kv::NodeId, PeerStatus>& peers);
  void LeaveFullDisk(range::Replica* replica);
  bool IsAlone() const;
  void PublishState();
  // store_spread.cc
  void SpreadLeaders();
  void PutOffHandOvers();
  std::optional<cluster::Gateway> GatewayOf(kv::RangeId range) const;
  bool HasOtherLeaders() const;
  std::vector<kv::NodeId> Followers(const range::Replica& replica) const;
  cluster::VoterCount CountVoters(const range::Replica& replica, size_t nodes) const;
  bool LagsBehind(const range::Replica& replica, const std::map<kv::NodeId, PeerStatus>& peers,
                  bool led_elsewhere) const;
  range::Replica* Successor(range::Replica* replica, const raft::Message& message);
  void OnReplaced(kv::RangeId range, raft::ReplicaId id);
  void FlushEngine();
  std::optional<GcHorizonInput> HorizonInput() const;
  kv::Timestamp CollectableUpTo() const;
  RangeStatus StatusOf(range::Replica* replica);

  StoreOptions options_;
  Strand strand_;
  LogPipeline pipeline_;
  ClockBound clock_bound_;
  DiskSpace disk_space_;
  const std::unique_ptr<DamageWatch> damage_watch_;
  const std::unique_ptr<SpaceReclaimer> space_reclaimer_;
  SnapshotSenders snapshot_senders_;
  SnapshotReceivers snapshot_receivers_;
  GcQueue gc_queue_;
  const std::unique_ptr<SplitQueue> split_queue_;
  const std::unique_ptr<Gateways> gateways_;
  // All below: on the strand.
  range::VersionMemory version_memory_{options_.tuning.newest_versions_bytes};
  std::map<kv::RangeId, std::unique_ptr<range::Replica>> replicas_;
  // Ranges that were split off, until their replicas are made.
  struct NewRange;
  std::map<kv::RangeId, std::unique_ptr<NewRange>> new_ranges_;
  // The descriptors of ranges as they were written down last, by this node as leader of that term.
  struct WrittenDown {
    uint64_t term = 0;
    uint64_t generation = 0;
    bool under_way = false;
  };
  std::map<kv::RangeId, WrittenDown> written_down_;
  // Who is to come in the place of a damaged store's replicas, as far as leaders have said.
  ReplicaIds replaced_by_;
  // What snapshots that are taken, and not there yet, will hold.
  std::map<kv::RangeId, kv::Span> installing_;
  // When replicas of ranges led by this node began to ask for a state that a split should bring.
  std::map<std::pair<kv::RangeId, raft::ReplicaId>, int64_t> asked_for_state_;
  // Since when learners of ranges led by this node are on nodes that have lost data.
  std::map<std::pair<kv::RangeId, raft::ReplicaId>, int64_t> damaged_learners_;
  // Ranges whose log goes on from a state that a crash has taken: a split that is applied again
  // will bring it.
  std::vector<kv::RangeId> lacking_state_;
  // Earlier replicas of this node, kept as their RunLater may still run.
  std::vector<std::unique_ptr<range::Replica>> retired_;
  const std::unique_ptr<RaftOutbox> outbox_;
  const std::unique_ptr<LateApplies> late_applies_;
  bool ready_posted_ = false;
  // Ranges that may have something for ProcessReady.
  std::vector<kv::RangeId> ready_;
  std::vector<kv::RangeId> taken_;  // empty; kept for its memory
  // Ranges whose proposals gather (raft/core.h), until SendGathered.
  std::vector<kv::RangeId> gathering_;
  uint64_t gatherings_ = 0;  // that have begun
  bool gathering_watched_ = false;
  bool draining_ = false;
  bool has_several_ranges_ = false;  // or had
  bool flushing_ = false;
  uint64_t ticks_ = 0;
  int64_t next_hand_over_ns_ = 0;
  const int64_t started_ns_;
  // For addressing replicas whose descriptor this replica does not have yet.
  std::map<std::pair<kv::RangeId, raft::ReplicaId>, kv::NodeId> heard_from_;

  PublishedState published_;
};

}  // namespace steno::store
