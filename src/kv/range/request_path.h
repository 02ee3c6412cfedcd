// RequestPath: takes a replica's requests from arrival to answer.
//
//   Execute ─► CheckRead ─► latches, locks ─► intent in the way? ─► Evaluator ─► reads: Finish
//                 ▲           │wait  ▲              │yes               │ writes
//                 │           └──────┘ resume       ▼                  ▼
//                 └──────────── woken ──────── parked      Proposer ─► applied ─► Finish
//
// CheckRead runs again before each slice of an evaluation, and the lease is checked after the last,
// so a pause in between serves nothing stale.
//
// A request that finishes may admit others, which finish and admit more. They run in a loop, never
// recursively, and the loop yields the strand after a bounded number of them.
//
// While the range cannot commit nothing waits: proposers hear that their outcome is unknown, and
// writes and waiting requests are refused. Proposals keep their latches, so other reads can go on.
//
// A transaction commits at most once: its command leaves a record under its id, which a repeated
// CommitRequest finds. Two copies in flight at the same time meet at their write latches.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "kv/range/apply/proposer.h"
#include "kv/range/eval/evaluator.h"
#include "kv/range/gap_gate.h"
#include "kv/range/leases/follower_reads.h"
#include "kv/range/pending_request.h"
#include "kv/range/reservation_gate.h"

namespace steno::range {

class RequestPath {
 public:
  RequestPath(const ReplicaParts& parts, Proposer* proposer);

  // Calls `done` exactly once, possibly before returning.
  void Execute(kv::BatchRequest request, PendingRequest::Done done);
  // Expires locks and resumes requests whose wait is over.
  void Tick(int64_t now_ns);

  // `term` is 0 if the replica does not lead. Refuses what waited for the earlier leadership.
  void OnLeadershipChanged(uint64_t term);
  uint64_t leader_term() const { return leader_term_; }
  // Makes the requests that wait for an intent at `key`, or for any intent, look again.
  void WakeAt(const kv::Key& key) { parked_.Wake(key); }
  void WakeAll() { WakeDue(INT64_MAX); }
  // Resumes the requests that wait for read leases or gap locks.
  void OnRecalled();
  bool waits_for_intents() const { return parked_.has_parked(); }
  // Answers the requests whose commands are among `entries`, which were just applied.
  void CompleteProposals(std::span<const raft::Entry> entries);
  // Answers the commits that lack only their gateway's replica for a quorum (ADR 22).
  void AnswerEarly();
  // Tells all proposers that the outcome of their command is unknown.
  void AbandonProposals();
  // Refuses every request. The replica is about to be destroyed.
  void Close();

  // Whether a write has started, and may have its timestamp, but is not in the log yet.
  bool IsEvaluatingWrite() const;
  size_t size() const { return requests_.size() + parked_.size(); }

 private:
  using RequestId = concurrency::RequestId;
  using Result = decltype(kv::BatchResponse::result);
  struct Proposal {
    uint64_t term;
    RequestId request;
    kv::NodeId gateway;  // if it may be answered early
    bool is_answered = false;
    bool has_committed = false;  // a stage, by its gateway's word
  };

  bool ReadWithoutLatches(PendingRequest* pending);
  void Sequence(std::unique_ptr<PendingRequest> pending);
  bool AnswerWithoutLatches(const PendingRequest& pending);
  void HandleOutcome(RequestId id, concurrency::SequenceResult outcome);
  bool WaitsForIntent(PendingRequest* pending);
  bool WaitsForReservations(PendingRequest* pending);
  bool WaitsToWrite(PendingRequest* pending);
  void ParkUntilTick(PendingRequest* pending);
  void Evaluate(PendingRequest* pending);
  void EvaluateLater(PendingRequest* pending);
  void EvaluateSplit(PendingRequest* pending);
  void FinishReads(PendingRequest* pending);
  bool ForwardReadTimestamp(PendingRequest* pending, const kv::Refusal& refusal);
  void FinishWrite(PendingRequest* pending, EvalResult result);
  std::optional<uint64_t> Propose(PendingRequest* pending, kv::Reply reply, std::string command);

  // Releases the request's latches, answers it, and resumes those that waited for it.
  void Finish(RequestId id, Result result, bool ends_txn = false);
  // Answers a request that holds no latches.
  void Respond(RequestId id, Result result);
  std::unique_ptr<PendingRequest> Take(RequestId id);
  // Releases locks and reservations. The write's latches or intents keep others out from now on.
  void ReleaseAfterWrite(const PendingRequest& pending);
  void LearnCommit(const kv::TxnMeta& txn, const kv::Span& span);
  void Rollback(const kv::TxnId& txn);
  // Releases the transaction's locks and reservations.
  void EndTxn(const kv::TxnId& txn);
  void ReleaseReservations(const kv::TxnId& txn);
  void ResumeAfterReservations(const ReservationGate::Table::Outcome& outcome);
  void EndWaits();
  void AbandonReads();
  void WakeDue(int64_t now_ns);
  void DrainResumed();
  void DrainSlice();
  bool HasResumed();

  const ReplicaParts& parts_;
  Proposer* const proposer_;
  Evaluator evaluator_;
  FollowerReads follower_reads_;
  uint64_t leader_term_ = 0;
  uint64_t next_request_ = 1;
  absl::flat_hash_map<RequestId, std::unique_ptr<PendingRequest>> requests_;
  ParkedRequests parked_;
  ReservationGate gate_;                    // its waiters are in requests_
  GapGate gaps_;                            // its waiters are parked
  std::map<uint64_t, Proposal> proposals_;  // by log index
  // Admitted or refused after a wait. Those from next_resumed_ on have yet to continue.
  std::vector<concurrency::Resumed> resumed_;
  size_t next_resumed_ = 0;
  bool draining_ = false;  // DrainSlice is running or scheduled
};

}  // namespace steno::range
