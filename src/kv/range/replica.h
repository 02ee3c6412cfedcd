// Replica: one range on one node: requests in, answers out, through consensus where they write.
//
//   Execute ─► servable? ─► declare spans ─► ConcurrencyManager ─► evaluate ─► reads: answer
//                │no          (declare.h)       │wait   ▲           (eval.h)
//             refusal                           └───────┘ resume       │ writes: a WriteBatch
//                                                                      ▼
//        answer ◄─ complete proposals ◄─ Apply ◄── committed ◄── raft::Core::Propose
//
// Evaluate, then replicate: the leaseholder evaluates a request once into a batch of bytes; every
// replica applies the same bytes, together with the applied index, in one engine write; of commits
// over several ranges some follow later, with the index (deferred_writes.h).
//
// Who may answer (lease.h has the argument): the Raft leader, while its lease lasts, up to the HLC
// time that a quorum has agreed to, once it has applied everything of earlier leaders. The lease is
// looked at before and again after evaluation, so a pause in between serves nothing stale.
//
// A request that ends may let others in, which end and let more in. They go on one after another,
// never one within the other, and only so many of them at once.
//
// Reads, commits and refreshes may be about very many keys, and are evaluated in pieces: what else
// the strand has to do goes on in between, heartbeats above all. Their latches hold throughout;
// leadership and lease are looked at anew with each piece. For the same reason large commands are
// applied on another thread, one application at a time, and so are all commands while the engine
// may stall. Writers then wait for that thread, which is the backpressure; reads go on.
//
// A commit answers exactly once per transaction, ever: its command leaves a record under the
// transaction's id, which a repeated CommitRequest finds. Two copies under way at the same time
// meet at their write latches.
//
// Thread-compatible: everything runs on the store's strand.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "kv/api/messages.h"
#include "kv/concurrency/concurrency_manager.h"
#include "kv/raft/core.h"
#include "kv/range/descriptor.h"
#include "kv/range/lease.h"
#include "kv/range/read_batch.h"
#include "kv/range/state.h"
#include "kv/storage/engine.h"
#include "runtime/executor.h"

namespace steno::kv {
enum class Feature : uint8_t;
struct LocalRead;
struct LocalValue;
}  // namespace steno::kv
namespace steno::mvcc {
struct VersionChanges;
}

namespace steno::range {

class KeyBounds;
struct Inherited;
struct Split;
struct SplitCommand;

// What a command does to the disk, in the end.
enum class Footprint { kTakesSpace, kFreesSpace };

// What a replica asks of the store that holds it.
class ReplicaHost {
 public:
  virtual ~ReplicaHost() = default;
  // raft::Core::HasReady may have become true.
  virtual void RaftHasWork(kv::RangeId range) = 0;
  // The same, as a client's command was proposed: others may go with it.
  virtual void OnProposed(kv::RangeId range) { RaftHasWork(range); }
  // Runs `work` on the strand, behind what waits there; the replica may rely on being there still.
  virtual void RunLater(Work work) = 0;
  // Runs `blocking` away from the strand, then `done` as RunLater would. One after another.
  virtual void RunBlocking(Work blocking, Work done) = 0;
  // The engine could not be written. The node must stop, as its state has fallen behind its log.
  virtual void OnDiskFailure(const absl::Status& status) = 0;
  // OK if this node's clock can be relied on.
  virtual absl::Status CheckServing() = 0;
  // OK if such commands may be written to this node's disk.
  virtual absl::Status CheckWriting(Footprint footprint) = 0;
  // Nobody will ever read the keys of `span` again, and what they take on disk may be given back.
  virtual void OnCleared(const kv::Span& span) = 0;
  // Commands were applied that wrote, or removed, versions.
  virtual void OnVersionsChanged(kv::RangeId range, const mvcc::VersionChanges& changes) = 0;
  // The ranges of this store that hold some of `keys`, as its replicas know them.
  virtual std::vector<kv::RangeInfo> RangesWith(const KeyBounds& keys) = 0;
  // See kv::ClusterFeatures.
  virtual bool Has(kv::Feature feature) = 0;
  // The engine holds the state of a range that was split off, and nobody serves it yet.
  virtual void OnSplit(Split split) = 0;
  // These transactions over several ranges have ended without settling all that they staged.
  virtual void OnLeftBehind(std::vector<kv::IntentInWay> /*intents*/) {}
  // A request begins to wait for an intent, whose transaction may have committed.
  virtual void OnIntentMet(const kv::IntentMet& /*met*/) {}
  // The node is about to end: it serves on, hands leadership over, and does not ask for it again.
  virtual bool Leaves() = 0;
  // Whether `node` could serve at once if it led, as far as is known.
  virtual bool MayLead(kv::NodeId node) = 0;
};

// A millisecond or two of the engine's time.
inline constexpr uint64_t kApplyHereBytesMax = 64 << 10;
inline constexpr uint64_t kSstBytesMin = 1 << 20;

inline constexpr char kOlderNodeMayRemain[] =
    "a node runs an earlier release or is unreachable, and the upgrade is not finalized";

struct ReplicaStats {
  uint64_t reads = 0;
  uint64_t commits = 0;
  uint64_t refresh_failures = 0;
  uint64_t deadlocks = 0;
  uint64_t lock_waits = 0;
  uint64_t applied_entries = 0;
  uint64_t leaderships = 0;
  // Leaderships that began without a wait for lease_until.
  uint64_t hand_overs = 0;
  uint64_t snapshots_installed = 0;
  uint64_t truncations = 0;
};

class Replica {
 public:
  using Done = absl::AnyInvocable<void(kv::BatchResponse)>;

  struct Options {
    kv::RangeId range;
    kv::NodeId node;
    raft::ReplicaId id;
    storage::Engine* engine = nullptr;
    hlc::HybridClock* clock = nullptr;
    ReplicaHost* host = nullptr;
    // For a range that was just split off; null: the engine knows.
    std::shared_ptr<Inherited> inherited = nullptr;
    // Keys that one slice of a long evaluation looks at.
    int64_t evaluation_steps = kEvaluationSteps;
    RequestSizes sizes = {};
    // What all replicas of a strand share; null: it has its own.
    VersionMemory* version_memory = nullptr;
    // Entries of more bytes are applied away from the strand.
    uint64_t apply_here_bytes_max = kApplyHereBytesMax;
    // Bulk writes of fewer bytes are not worth an SST of their own.
    uint64_t sst_bytes_min = kSstBytesMin;
    // Transaction records that a tick looks at, for those that nobody needs any more.
    int collect_records_max = 5'000;
    raft::Config raft;
  };

  // Starts from what the engine and the log hold; all pointers outlive the replica. An engine
  // without state of the range makes an empty replica, which waits for a snapshot.
  Replica(Options options, std::unique_ptr<raft::LogStorage> log, Rng rng);
  ~Replica();

  // Calls `done` exactly once, possibly before returning.
  void Execute(kv::BatchRequest request, Done done);
  // See kv::LocalReads.
  bool TryRead(const kv::LocalRead& read, kv::LocalValue* value);

  // --- the store's loop ---
  void Step(raft::Message message);
  void Tick();
  // Applies entries that Ready handed out as committed, in order, in one engine write; by the time
  // it returns, or later (raft().applying()).
  void Apply(std::vector<raft::Entry> entries);
  // After the engine has taken a snapshot of the range in.
  void OnSnapshotInstalled();
  // raft().TakeReady(), with what Raft cannot know filled in. REQUIRES: raft().HasReady().
  raft::Ready TakeReady();
  // After each TakeReady: notices that leadership came or went.
  void OnSoftState(const raft::SoftState& state);

  // Proposes the next descriptor with the Raft change that belongs to it. False if it cannot be
  // proposed now. Leader only.
  bool ProposeReplicaChange(std::vector<raft::ConfChangeStep> steps, const RangeDescriptor& after);
  // Hands leadership to the voter that has most of the log, of those that could serve at once and
  // `may` take it; if there is one. One that has not been heard of lately only where there is no
  // other. Nothing while leadership is on its way already.
  void GiveLeadershipAway(absl::FunctionRef<bool(kv::NodeId)> may = [](kv::NodeId) {
    return true;
  });

  // Asks to lead a range that was just split off, whose keys this node has served until then; zero:
  // it cannot tell.
  void TakeOver(kv::Timestamp served_until);

  raft::Core& raft() { return raft_; }
  const raft::Core& raft() const { return raft_; }
  kv::RangeId range() const { return options_.range; }
  // Puts a command into the log for which no client waits. Its index there, unless another leader's
  // entry takes the place; nothing: it cannot be proposed now.
  std::optional<uint64_t> ProposeCommand(const storage::WriteBatch& command);
  kv::Timestamp gc_threshold() const { return gc_threshold_; }
  // The engine lacks some of what is applied, for a second at most (deferred_writes.h).
  bool defers_writes() const { return !deferred_.empty(); }
  // Versions may go again that stand now, and bare those below.
  bool has_staged_versions() const { return intents_.has_spans(); }
  // A split is on its way into the engine, on another thread: what the new range has there can be
  // anything between nothing and all of its state.
  bool writes_split() const { return writes_split_; }
  // This leader's keys are about to be two ranges': until that is applied it serves nobody, while
  // the others may have the new range already.
  bool splits() const { return raft_.applied() < split_ || writes_split_; }

  const RangeDescriptor& descriptor() const { return descriptor_; }
  bool initialized() const { return !descriptor_.replicas.empty(); }
  // Who to ask instead of this replica: the leader, or who is about to be; none if not known.
  kv::NodeId LeaderNode() const;
  bool ServesNow();
  const ReplicaStats& stats() const { return stats_; }
  // The store has cut the front of the log.
  void CountTruncation() { ++stats_.truncations; }
  // See kv/concurrency/lock_table.h. None unless it leads.
  std::vector<kv::LockClaim> LockClaims(size_t max) const { return concurrency_.LockClaims(max); }
  int64_t pending_requests() const {
    return static_cast<int64_t>(requests_.size() + parked_.size() + woken_.size());
  }

 private:
  struct Pending {
    concurrency::RequestId id;
    kv::BatchRequest request;
    Done done;
    std::vector<uint32_t> skipped_locks;
    // Since when it is here, if it has met intents, and when to look at them again.
    kv::Timestamp clock_at_arrival;
    int64_t arrived_ns = 0;
    int64_t look_again_ns = 0;
    // What is evaluated in pieces, once it has begun, and in which term of this leader.
    std::unique_ptr<Evaluation> evaluation;
    ReadBatch reads;
    // What it writes: a batch, or an encoded SstCommand in its place.
    storage::WriteBatch batch;
    std::string sst;
    uint64_t term = 0;
    // A proposal's answer, given once it is applied.
    std::optional<kv::Reply> reply;
  };
  struct Proposal {
    uint64_t term;
    concurrency::RequestId request;
  };

  // replica.cc
  // `inherited`: see Options; null later on.
  void LoadState(std::shared_ptr<Inherited> inherited);
  std::optional<kv::Refusal> CheckServing(const kv::TxnMeta& txn);
  std::optional<kv::Refusal> CheckKeys(const kv::BatchRequest& request);
  void Sequence(std::unique_ptr<Pending> pending);
  void HandleOutcome(concurrency::RequestId id, concurrency::SequenceResult outcome);
  void DrainResumed();
  void DrainPiece();
  bool HasResumed();
  void Respond(concurrency::RequestId id, kv::BatchResponse response);
  void Refuse(concurrency::RequestId id, kv::Refusal refusal);
  void FinishTxn(const kv::TxnId& txn);

  // replica_try_read.cc
  bool HoldsUp(kv::KeyView key, kv::Timestamp ts) const;
  bool Proves(std::span<const kv::Guard> guards, kv::Timestamp ts);
  bool ReadNewestAt(kv::KeyView key, kv::Timestamp ts, kv::LocalValue* value);
  void ReadAround(kv::KeyView key);
  bool ReadRows(const kv::Span& span, kv::KeyView key);
  // The same where the batch asks for one row alone.
  void ReadAround(const kv::BatchRequest& batch);
  bool IsOpen(const kv::LocalRead& read);

  // replica_evaluate.cc
  void Evaluate(Pending* pending);
  void Begin(Pending* pending);
  absl::StatusOr<std::optional<Answer>> EvaluatePiece(Pending* pending);
  void Continue(Pending* pending);
  void EvaluateReads(Pending* pending);
  void EvaluateLater(concurrency::RequestId id);
  void FinishReads(Pending* pending);
  bool ForwardReadTimestamp(Pending* pending, const kv::Refusal& refusal);
  std::optional<kv::Refusal> CheckWriting(const Pending& pending);
  void EvaluateWrite(Pending* pending);
  void FinishWrite(Pending* pending, EvalResult result);
  EvalContext Context(const Pending& pending);
  std::optional<uint64_t> Propose(Pending* pending, kv::Reply reply, std::string command);

  // replica_split.cc
  std::optional<kv::Refusal> WhyNoSplit(const kv::SplitRequest& request);
  void EvaluateSplit(Pending* pending);
  void OnSplitWritten(const SplitCommand& split, uint64_t term,
                      std::shared_ptr<Inherited> inherited);

  // replica_intents.cc
  bool WaitsForIntent(Pending* pending);
  void ApplyIntents(const std::vector<IntentTable::Change>& changes);
  void LearnCommitted(const kv::TxnMeta& txn, const kv::CommittedRequest& committed);
  void WakeParkedAt(const kv::Key& key);
  void WakeParked(int64_t now_ns);
  void SequenceWoken();
  void CollectStaged(kv::Timestamp safe, storage::WriteBatch* batch);

  // replica_apply.cc
  struct Application;
  void CutAtLoner(std::vector<raft::Entry>* entries);
  void ApplyElsewhere(std::shared_ptr<Application> application);
  void WriteDeferred();
  void OnWritten(const Application& application);
  void ApplyConfChange(const raft::Entry& entry, storage::WriteBatch* batch);
  void CompleteProposals(uint64_t applied_index, std::span<const raft::Entry> entries);
  void AbandonProposals();
  void CollectRecords();
  void CollectTxnRecords(kv::Timestamp safe, storage::WriteBatch* batch);
  void CollectClearedSpans(kv::Timestamp readable, storage::WriteBatch* batch);

  const Options options_;
  const std::unique_ptr<raft::LogStorage> log_;
  raft::Core raft_;
  Lease lease_;
  concurrency::ConcurrencyManager concurrency_;
  NewestVersions newest_{options_.version_memory};
  ScanCache rows_{options_.version_memory};
  CommittedTxns committed_;
  NewestWrites writes_;
  ClearedSpans cleared_;
  IntentTable intents_;
  DeferredWrites deferred_{options_.range};
  QuietKeys quiet_;
  kv::Timestamp gc_threshold_;
  RangeDescriptor descriptor_;
  AppliedState applied_;      // once what is being applied is
  uint64_t leader_term_ = 0;  // the term in which this replica is leader; 0: it is not
  // Indexes of what this leader has proposed last: a change of the descriptor, and a split. Either
  // may be applied already.
  uint64_t descriptor_change_ = 0;
  uint64_t split_ = 0;
  std::vector<raft::Entry> behind_loner_;  // to be applied once what is applied alone is
  bool writes_split_ = false;

  uint64_t next_request_ = 1;
  absl::flat_hash_map<concurrency::RequestId, std::unique_ptr<Pending>> requests_;
  std::map<uint64_t, Proposal> proposals_;  // by log index
  // Wait for an intent of that key, without latches; and those that look again now.
  std::multimap<kv::Key, std::unique_ptr<Pending>> parked_;
  std::deque<std::unique_ptr<Pending>> woken_;
  // Let in, or refused: those from next_resumed_ on have yet to go on.
  std::vector<concurrency::Resumed> resumed_;
  size_t next_resumed_ = 0;
  bool draining_ = false;  // somebody sees to them: a loop below, or work that was put off
  int64_t next_collect_ns_ = 0;
  // The first record that is still to be looked at; none: from the first.
  std::optional<kv::TxnId> collect_from_;
  std::string staged_from_;  // likewise among those of staged transactions; empty
  bool collects_staged_ = false;
  ReplicaStats stats_;
};

}  // namespace steno::range
