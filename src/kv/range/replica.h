// Replica: one range on one node. It answers requests, through consensus if they write.
//
//   Execute ─► RequestPath ─► Evaluator ─► Proposer ─► raft::Core
//                  ▲              │ reads                  │ committed entries
//                  │              ▼                        ▼
//                  └── answer ─ RangeState ◄─ command ◄─ Applier ─► engine
//
// Evaluate, then replicate: the leaseholder evaluates a request once, into a batch of writes. Every
// replica applies the same bytes together with the applied index, in one engine write. Only the
// bookkeeping of distributed commits follows later (deferred_writes.h).
//
// This class owns the parts, and passes Raft's events to them. Thread-compatible: everything runs
// on its shard of the store's strand.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "kv/range/apply/applier.h"
#include "kv/range/intents/record_collector.h"
#include "kv/range/leases/check_read.h"
#include "kv/range/leases/lease_targets.h"
#include "kv/range/point_read.h"
#include "kv/range/range_view.h"
#include "kv/range/request_path.h"

namespace steno::range {

class Replica {
 public:
  using Done = PendingRequest::Done;
  using Options = ReplicaOptions;

  // Starts from what the engine and the log hold; all pointers outlive the replica. If the engine
  // has no state of the range, the replica waits for a snapshot.
  Replica(Options options, std::unique_ptr<raft::LogStorage> log, Rng rng);
  Replica(const Replica&) = delete;
  ~Replica();

  // Calls `done` exactly once, possibly before returning.
  void Execute(kv::BatchRequest request, Done done) {
    requests_.Execute(std::move(request), std::move(done));
  }
  // See kv::LocalReads.
  bool TryRead(const kv::LocalRead& read, kv::LocalValue* value) {
    return TryPointRead(parts_, read, value);
  }
  // Answers all pending requests. Only the destructor may follow.
  void Close() { requests_.Close(); }

  // --- For the store's scheduler ---
  raft::Core& raft() { return raft_; }
  const raft::Core& raft() const { return raft_; }
  void Step(raft::Message message);
  void Tick();
  // Call it after Raft has made progress.
  void AnswerEarly() { requests_.AnswerEarly(); }
  // Applies committed entries in order, now or later (raft().applying()).
  void Apply(std::vector<raft::Entry> entries) { applier_.Apply(std::move(entries)); }
  // Call it after the engine has ingested a snapshot of the range.
  void OnSnapshotInstalled();
  // raft().TakeReady(), with what Raft cannot know filled in. REQUIRES: raft().HasReady().
  raft::Ready TakeReady();
  // Call it after each TakeReady.
  void OnSoftState(const raft::SoftState& state);

  // See read_leases.h.
  ReadLeases& read_leases() { return lease_.read_leases(); }
  void OnReadLease(kv::NodeId from, const ReadLeaseMessage& message);

  // --- For the store's policies ---
  // For changes of the descriptor.
  Proposer& proposer() { return proposer_; }
  // Proposes a command for which no client waits. Returns its log index, which another leader's
  // entry may still take, or nothing if it cannot be proposed now.
  std::optional<uint64_t> ProposeCommand(const storage::WriteBatch& command) {
    return proposer_.ProposeCommand(command);
  }
  // Transfers leadership to one of the LeaseTargets; if `to` is valid, only to that one. Does
  // nothing during a transfer.
  void GiveLeadershipAway(TransferReason reason, kv::NodeId to = {});
  // Campaigns for a range that was just split off, and whose keys this node has served up to
  // `served_until` (zero if unknown). See lease.h for both.
  void TakeOver(kv::Timestamp served_until, kv::Timestamp uncertain_until);
  // Removes expired transaction records, if a pass is due and this replica serves.
  void CollectRecords();
  // Returns a log index after which no entry writes at or below `closed`, the store's closed
  // timestamp. Returns nothing if this replica cannot promise that now.
  std::optional<uint64_t> IndexThatCloses(kv::Timestamp closed) const;
  // Gives the deferred writes to the engine, unless that may block.
  void TryWriteDeferred();
  // Asks the gateways of some intents to resolve them without their usual delay.
  void HurryIntents();
  // Frees the timestamp cache if it is large, at the price of pushing older writers.
  void ShedMemory();
  void CountTruncation() { ++stats_.truncations; }

  // --- Status ---
  kv::RangeId range() const { return options_.range; }
  raft::ReplicaId id() const { return options_.id; }
  RangeView View() const;
  const RangeDescriptor& descriptor() const { return state_.descriptor(); }
  bool initialized() const { return state_.initialized(); }
  bool ServesNow() { return parts_.ServesNow(); }
  // Whether it has no requests, locks, intents or deferred writes, and so needs no ticks for them.
  bool IsIdle() const;
  kv::Timestamp gc_threshold() const { return state_.gc_threshold(); }
  kv::Timestamp oldest_clearing() const { return parts_.state.cleared().oldest(); }
  // Whether the engine lacks some applied writes, as it may for a second (deferred_writes.h).
  bool defers_writes() const { return !state_.deferred().empty(); }
  // Whether a large commit is undecided. Its versions may be removed again and uncover older ones.
  bool has_staged_versions() const { return parts_.state.intents().has_spans(); }
  // Whether another thread is writing a split. The engine may then hold any part of the new
  // range's state.
  bool writes_split() const { return applier_.writes_split(); }
  // Whether this leader is splitting the range. It serves nobody until the split is applied.
  bool splits() const { return proposer_.splits() || writes_split(); }
  const ReplicaStats& stats() const { return stats_; }
  // See kv/concurrency/lock_table.h. Empty unless it leads.
  std::vector<kv::LockClaim> LockClaims(size_t max) const { return concurrency_.LockClaims(max); }
  bool HasLocksSince(int64_t time_ns) const { return concurrency_.HasLocksSince(time_ns); }
  int64_t pending_requests() const { return static_cast<int64_t>(requests_.size()); }

 private:
  void LoadState(Inherited* inherited);
  void OnWritten(const DecodedCommand& command);
  void OnSplitWritten(const DecodedCommand& command);
  void OnAdminWritten(const AdminCommand& command, uint64_t index);
  void BoundIndexWrites();
  void ContinueTransfer();

  const Options options_;
  const ReplicaParts parts_{options_, raft_, lease_, concurrency_, state_, stats_};
  const std::unique_ptr<raft::LogStorage> log_;
  raft::Core raft_;
  concurrency::ConcurrencyManager concurrency_;
  Lease lease_{parts_};
  RangeState state_;
  ReplicaStats stats_;
  Proposer proposer_{parts_};
  RequestPath requests_{parts_, &proposer_};
  Applier applier_;
  RecordCollector collector_{parts_};
};

}  // namespace steno::range
