// RangedCommit: the commit of a transaction whose reads and writes are not all in one range.
//
//   T = what the reads are proven at
//   writes in one range ─► commit at exactly T ───────────────────────────────► told
//   else, at once in all ranges: intents at T, and with those of the anchor
//   the record, STAGED(T), which lists them ─► all stand ─────────────────────► told
//                                                │ behind that, together (settle_together.h):
//                                                ▼ record COMMITTED(T), intents become versions,
//                                                  record forgotten
//   a key takes no version at T ─► the record, and whether the reads hold at a later T'
//                                    ├─ COMMITTED ────────────────────────────► told so
//                                    ├─ they hold ─► all again at T'
//                                    └─ they do not ─► told as failed; ABORTED behind that
//   no answer, or an older commit in the way ─► ABORTED ─► told what the record says then
//
// A transaction has committed as soon as its record is staged at T and all intents stand at T: from
// then on nobody can make it fail. So the client waits for one round of consensus, and others may
// read what it has written (commit_news.h). Whoever meets an intent whose gateway is gone comes to
// the same end (recovery.cc). What that rests on:
//
//   - An intent stands at exactly T, and resolving it does not move it. At another T all are
//     written again.
//   - What a range refuses at T it refuses for ever: who repeats a request late cannot bring back
//     what was given up. But somebody may have settled the transaction before, so a refusal alone
//     proves nothing; the record is asked after it, and before anything is written at T'.
//   - Each read is proven up to T before the last intent is written (commit_round.h). At the weaker
//     levels that goes for locked rows, even at the time at which they were read.
//   - All requests carry one time up to which they may begin anything, and records are kept beyond
//     it: a request that comes later is turned away, not misunderstood.
//   - Of two commits that meet the younger gives up. A refresh fails over an intent, as over a
//     version, and waits for none. So commits never wait for each other in a circle.
//
// An exact commit travels with the checks of its node. If they fail, another copy may have passed
// them, or may still; they also fail over the commit's own writes if its answer was lost. So the
// record is aborted, which stops every such copy, and tells the outcome.
//
// If the written keys differ in what they survive (anchor_choice.h), the record goes with one that
// survives most, and is staged in a second round, after all intents stand. It says so (see
// IsDecided), and recovery then commits it without asking the other ranges, which may be lost.
//
// A commit that was told of a split of its one range goes on with intents, and never back. Its
// record stands in both halves, so a repetition of what has committed is recognised.
#pragma once

#include <atomic>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "kv/txn/commit/anchor_choice.h"
#include "kv/txn/commit/commit_route.h"
#include "kv/txn/lock/brief_locks.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

// Whether a staged record was written after all its intents. Such a record claims a single key in
// several spans.
inline bool IsDecided(const kv::WriteSet& recorded) {
  return recorded.keys == 1 && recorded.spans.size() > 1;
}

class RangedCommit {
 public:
  // `batch` is a CommitRequest that no range could take, or not in time. `present_at`: when its
  // `present` keys were there. `known`: what else has to hold, and does up to its time. `context`
  // outlives what goes on in the background. It adds what it learns about the writes to `facts`.
  RangedCommit(const TxnContext* context, CommitFacts* facts, kv::BatchRequest batch,
               kv::Timestamp began, kv::Timestamp present_at, KnownGuards known);

  // Its timestamp. kAmbiguous alone leaves open whether it has committed. `maybe_committed`: a
  // range that had all of it may have executed the request, before it was split.
  // `may_stay`: its held keys can be checked at the read timestamp.
  Task<kv::KvResult<kv::Timestamp>> Run(bool maybe_committed, bool may_stay);
  // The same for writes that are not in the request (large_commit.cc). Once `given_up` is set it
  // ends with kCancelled, if it has not come to its record. `last_step` may be null.
  Task<kv::KvResult<kv::Timestamp>> RunLarge(const Overflow* writes, const BriefLocks* released,
                                             const std::atomic<bool>* given_up,
                                             kv::CommitStep last_step);
  // It has failed before anything was written, as locks were lost with a lease. Then Unwritten()
  // gives the request, for who takes them again.
  bool locks_lost() const { return locks_lost_; }
  kv::BatchRequest Unwritten() &&;
  // What the ranges have said about reservations.
  const kv::Queued& queued() const { return queued_; }
  // The writes that became intents, by key. Their locks are gone.
  std::span<const kv::Write> staged() const;
  // After a commit without intents: the range that has ended the transaction with it.
  std::optional<kv::RangeId> ExactRange() const;

 private:
  using Outcome = kv::KvResult<kv::Timestamp>;

  Task<std::optional<kv::Error>> StageSpans();
  Task<std::optional<kv::Error>> Fill(const Overflow* writes, const BriefLocks* released,
                                      const std::atomic<bool>* given_up);
  // Returns the checks that have to pass for a commit at `to`.
  std::vector<kv::BatchRequest> ChecksFor(kv::Timestamp to);
  // Sends them, and moves `ts_` there if they pass.
  Task<std::optional<kv::Refusal>> Validate(kv::Timestamp to);
  // Nothing: all is to be written again, at `ts_`.
  // REQUIRES: there are no `checks` if anything was written before.
  Task<std::optional<Outcome>> TryExact(std::vector<kv::BatchRequest> checks);
  // If one range has all keys, lets it pick a later timestamp. REQUIRES: the reads hold at `ts_`.
  Task<std::optional<Outcome>> TryInOneRange();
  Task<std::optional<Outcome>> TryStaged(std::vector<kv::BatchRequest> checks);
  Task<Outcome> StageRecordLast();
  Task<Outcome> OnRecordStaged(RoutedResponse routed);
  void SetAnchor(const AnchorChoice& anchor);
  Task<std::optional<Outcome>> AskAndMove(kv::Timestamp to);
  Task<Outcome> GiveUp(kv::Error why);
  bool stages() const { return ChooseRoute(facts_) != CommitRoute::kExact; }
  // Whether the checks may go with the writes, and not in a round of their own.
  bool ChecksWithWrites() const;
  void NoteQueued(const kv::Queued& queued);
  void BeginStaging();
  void HoldKnown();
  kv::Timestamp LaterThan(kv::Timestamp floor) const;
  Outcome OutcomeOf(const kv::RecordReply& record) const;
  // Brings the record to its end, and then the intents, while nobody waits for it.
  void SettleBehind(kv::RecordAction action);

  const TxnContext* const context_;
  CommitFacts& facts_;
  kv::BatchRequest batch_;  // what is sent: a CommitRequest, then a StageRequest
  std::vector<kv::Span> reads_;
  std::vector<kv::ColumnRead> column_reads_;
  kv::HeldKeys held_;
  KnownGuards known_;
  std::vector<kv::Key> present_;
  kv::Timestamp present_at_;
  kv::Timestamp ts_;  // T
  kv::StagedTxn owner_;
  kv::WriteSet writes_;
  bool locks_lost_ = false;
  kv::Queued queued_;
};

}  // namespace steno::txn
