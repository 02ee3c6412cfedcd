#include "kv/range/request_path.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/check.h"
#include "kv/api/request_info.h"
#include "kv/concurrency/gap_table.h"
#include "kv/range/declare.h"
#include "kv/range/leases/check_read.h"
#include "kv/range/stall.h"
#include "kv/range/to_refusal.h"
#include "kv/range/write_delays.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

// Resumed requests that run before other work gets the strand.
constexpr int kResumedMax = 32;
constexpr int64_t kResumedNsMax = 5'000'000;
constexpr char kStalled[] = "a majority of the range's replicas takes no writes";

// See lease.h.
void WidenUncertainty(const Lease& lease, kv::TxnMeta* txn) {
  if (txn->is_historical()) return;
  txn->uncertainty_limit = std::max(txn->uncertainty_limit, lease.UncertainUntil());
}

// Ends the wait of a locking read for a gap or an intent, as the lock table ends one for a lock.
bool RefuseIfLocking(PendingRequest* parked, kv::Timestamp now) {
  const auto* const get = std::get_if<kv::GetRequest>(&parked->first());
  if (get == nullptr || get->lock == kv::LockStrength::kNone) return false;
  parked->done({.result = kv::Refusal(kv::LockConflict{get->key, "another transaction"}),
                .read_ts = parked->request.txn.read_ts,
                .observed_now = now,
                .queued = std::move(parked->queue.result)});
  return true;
}

// REQUIRES: the batch still has its latches, so that no write comes between its reads and this.
void NoteUsedLocks(const kv::BatchRequest& batch, concurrency::ConcurrencyManager* locks) {
  for (const kv::Request& request : batch.requests) {
    const auto* const get = std::get_if<kv::GetRequest>(&request);
    if (get == nullptr || get->lock == kv::LockStrength::kNone) continue;
    locks->NoteUse(batch.txn.id, get->key, get->lock);
  }
}

std::vector<kv::Reply> OneReply(kv::Reply reply) {
  std::vector<kv::Reply> replies;
  replies.push_back(std::move(reply));
  return replies;
}

}  // namespace

RequestPath::RequestPath(const ReplicaParts& parts, Proposer* proposer)
    : parts_(parts),
      proposer_(proposer),
      evaluator_(parts),
      follower_reads_(parts),
      gate_(parts, &evaluator_, [this] { DrainResumed(); }),
      gaps_(parts, &evaluator_, &requests_, [this] { OnRecalled(); }) {}

void RequestPath::Execute(kv::BatchRequest request, PendingRequest::Done done) {
  if (const char* why = Malformed(request)) {
    return done({.result = kv::Refusal(kv::Unavailable{why})});
  }
  // The leaseholder has the row cache, and can wait for intents.
  const bool lacks_lease = parts_.raft.role() != raft::Role::kLeader ||
                           (request.txn.is_historical() && !parts_.ServesNow());
  if (lacks_lease && follower_reads_.CanServe(request)) {
    return follower_reads_.Execute(std::move(request), std::move(done));
  }
  auto pending = std::make_unique<PendingRequest>();
  pending->request = std::move(request);
  pending->done = std::move(done);
  if (!ReadWithoutLatches(pending.get())) Sequence(std::move(pending));
}

// If no other request is in flight, a read that fits into one slice is done before any can arrive.
// Returns false if the read must take the normal path, where it finds its rows cached.
bool RequestPath::ReadWithoutLatches(PendingRequest* pending) {
  const kv::BatchRequest& batch = pending->request;
  const bool is_alone =
      kv::IsPlainRead(batch) && !batch.queueing.reserves() && parts_.concurrency.requests() == 0 &&
      parts_.state.intents().empty() && !CheckRead(parts_, batch) &&
      parts_.concurrency.Heartbeat(batch.txn.id, parts_.NowNs()) == concurrency::Liveness::kAlive;
  if (!is_alone) return false;
  kv::TxnMeta& txn = pending->request.txn;
  const kv::Timestamp asked_limit = txn.uncertainty_limit;
  WidenUncertainty(parts_.lease, &txn);
  ReadBatch reads;
  if (!evaluator_.ContinueReads(*pending, &reads) || reads.refusal() || !parts_.lease.Serves()) {
    txn.uncertainty_limit = asked_limit;
    return false;
  }
  ++parts_.stats.reads;
  pending->done({.result = reads.TakeReplies(),
                 .read_ts = txn.read_ts,
                 .observed_now = parts_.clock().Now()});
  return true;
}

// Each attempt has an id of its own, because the concurrency manager is done with the earlier one.
void RequestPath::Sequence(std::unique_ptr<PendingRequest> pending) {
  const bool is_repeated = pending->id.valid();
  const RequestId id = pending->id = RequestId(next_request_++);
  PendingRequest& added = *(requests_[id] = std::move(pending));
  if (auto refusal = CheckRead(parts_, added.request)) return Respond(id, *std::move(refusal));
  if (AnswerWithoutLatches(added)) return;
  if (auto refusal = gate_.WhyNotLockAtOnce(added)) return Respond(id, *std::move(refusal));
  if (gate_.WaitsToLock(&added)) return DrainResumed();
  concurrency::RequestSpec spec = Declare(added.request, parts_.lease.answered_early());
  // This node sends a refresh by itself after a lock wait (kv::BatchRequest::refreshes).
  spec.proves_gateway_alive =
      !is_repeated && !std::holds_alternative<kv::RefreshRequest>(added.first());
  if (gaps_.Waits(added.request, spec)) return ParkUntilTick(&added);
  HandleOutcome(id, parts_.concurrency.Sequence(id, std::move(spec), parts_.NowNs()));
  DrainResumed();
}

// Answers the requests that touch no rows. Returns false for all others.
bool RequestPath::AnswerWithoutLatches(const PendingRequest& pending) {
  const kv::Request& first = pending.first();
  const kv::TxnMeta& txn = pending.request.txn;
  const RequestId id = pending.id;
  if (const auto* rollback = std::get_if<kv::RollbackRequest>(&first)) {
    for (const kv::TxnId& reserver : rollback->reservers) ReleaseReservations(reserver);
    if (rollback->reservers.empty()) Rollback(txn.id);
    Respond(id, OneReply(kv::EmptyReply{}));
    DrainResumed();
  } else if (const auto* unlock = std::get_if<kv::UnlockRequest>(&first)) {
    parts_.concurrency.Unlock(txn.id, *unlock);
    if (std::ranges::count(unlock->keys, 0U, &kv::KeyModes::modes) > 0) {
      gate_.table().StopWaiting(txn.id, parts_.NowNs());
      for (std::unique_ptr<PendingRequest>& parked : parked_.TakeParkedOf(txn.id)) {
        if (!RefuseIfLocking(parked.get(), parts_.clock().Now())) Sequence(std::move(parked));
      }
    }
    Respond(id, OneReply(kv::EmptyReply{}));
    DrainResumed();
  } else if (std::holds_alternative<kv::ReserveRequest>(first)) {
    Respond(id, OneReply(kv::CountReply{0}));
  } else if (const auto* committed = std::get_if<kv::CommittedRequest>(&first)) {
    for (const kv::Span& span : committed->spans) LearnCommit(txn, span);
    for (auto& [index, proposal] : proposals_) {
      if (!proposal.is_answered) continue;
      const kv::TxnMeta& staged = requests_.at(proposal.request)->request.txn;
      proposal.has_committed |= staged.id == txn.id && staged.read_ts == txn.read_ts;
    }
    Respond(id, OneReply(kv::EmptyReply{}));
    DrainResumed();
  } else if (std::holds_alternative<kv::HeartbeatRequest>(first)) {
    if (parts_.concurrency.Heartbeat(txn.id, parts_.NowNs()) == concurrency::Liveness::kAborted) {
      Respond(id, kv::Refusal(kv::TxnAborted{"it was silent for too long"}));
    } else {
      Respond(id, OneReply(kv::EmptyReply{}));
    }
  } else if (std::holds_alternative<kv::DescribeRequest>(first)) {
    const RangeDescriptor& descriptor = parts_.state.descriptor();
    kv::DescribeReply reply{descriptor.Info(parts_.options.node)};
    reply.range.bytes = static_cast<int64_t>(parts_.options.engine->ApproximateBytes(
        {storage::Cf::kData, storage::MvccBound(descriptor.span.start),
         storage::MvccBound(descriptor.span.end)}));
    Respond(id, OneReply(std::move(reply)));
  } else if (const auto* waits = std::get_if<kv::WaitsRequest>(&first)) {
    Respond(id, OneReply(kv::WaitsReply{waits->with_reservations
                                            ? gate_.table().WaitsFrom(txn.id)
                                            : parts_.concurrency.WaitsFrom(txn.id)}));
  } else {
    return false;
  }
  return true;
}

void RequestPath::HandleOutcome(RequestId id, concurrency::SequenceResult outcome) {
  if (std::holds_alternative<concurrency::Wait>(outcome)) {
    ++parts_.stats.lock_waits;
    if (gate_.table().has_waiters()) gate_.table().BreakCycles(parts_.NowNs());
    return;
  }
  if (auto* refused = std::get_if<concurrency::Refused>(&outcome)) {
    if (std::holds_alternative<kv::Deadlock>(*refused)) ++parts_.stats.deadlocks;
    return Respond(id, std::visit(ToRefusal{LeaderNode(parts_), CannotCommit(parts_)}, *refused));
  }
  const auto it = requests_.find(id);
  CHECK(it != requests_.end());
  it->second->skipped_locks = std::get<concurrency::Proceed>(std::move(outcome)).skipped;
  Evaluate(it->second.get());
}

// Returns true if the request was parked or refused.
bool RequestPath::WaitsForIntent(PendingRequest* pending) {
  IntentTable& intents = parts_.state.intents();
  const int64_t now_ns = parts_.NowNs();
  const kv::TxnMeta& txn = pending->request.txn;
  if (pending->clock_at_arrival.empty()) {
    // Everything that was acknowledged before the transaction began is at or below this.
    pending->clock_at_arrival = parts_.clock().Now();
    pending->arrived_ns = now_ns;
  }
  const kv::Timestamp limit =
      std::max(txn.read_ts, std::min(txn.uncertainty_limit, pending->clock_at_arrival));
  std::optional<IntentTable::Wait> wait = intents.WhyWait(
      pending->request, limit, pending->arrived_ns, now_ns, parts_.host().RoundTripNs());
  if (!wait.has_value()) return false;
  if (wait->refusal.has_value()) {
    Finish(pending->id, kv::Refusal(*std::move(wait->refusal)));
    return true;
  }
  parts_.concurrency.Finish(pending->id);
  const IntentTable::Held* const intent = intents.Find(wait->key);
  if (intent != nullptr && !parked_.has_parked_at(wait->key)) {
    parts_.host().OnIntentMet(
        {intent->txn, wait->key, intent->committed ? intent->ts : kv::Timestamp()});
  }
  pending->look_again_ns = wait->until_ns;
  parked_.Park(std::move(wait->key), Take(pending->id));
  DrainResumed();
  return true;
}

// Returns true if the request waits, starts again or was refused.
bool RequestPath::WaitsForReservations(PendingRequest* pending) {
  if (auto refusal = gate_.WhyMoveAfterWait(pending)) {
    if (!ForwardReadTimestamp(pending, *refusal)) Finish(pending->id, *std::move(refusal));
    return true;
  }
  if (!gate_.WaitsToEvaluate(pending)) return false;
  parts_.concurrency.Finish(pending->id);
  return true;
}

// Returns true if the request was parked.
bool RequestPath::WaitsToWrite(PendingRequest* pending) {
  const auto has_large_write = [this] {
    return std::ranges::any_of(requests_,
                               [](const auto& one) { return one.second->charge.has_value(); });
  };
  if (!WaitsForReadLeases(parts_, *pending) && !WaitsForBudget(parts_, pending, has_large_write)) {
    return false;
  }
  parts_.concurrency.Finish(pending->id);
  ParkUntilTick(pending);
  return true;
}

// Waking the empty key ends the wait earlier. REQUIRES: the request holds no latches.
void RequestPath::ParkUntilTick(PendingRequest* pending) {
  pending->look_again_ns = parts_.NowNs();
  parked_.Park(kv::Key(), Take(pending->id));
  DrainResumed();
}

void RequestPath::OnRecalled() {
  parked_.Wake(kv::Key());
  DrainResumed();
}

// Runs one slice. The request may have waited since it was admitted, or since its last slice.
void RequestPath::Evaluate(PendingRequest* pending) {
  const RequestId id = pending->id;
  kv::TxnMeta& txn = pending->request.txn;
  const bool started = pending->started();
  // From the first slice on, its latches keep the range from splitting.
  std::optional<kv::Refusal> refusal =
      started ? CheckRead(parts_, txn.read_ts) : CheckRead(parts_, pending->request);
  if (!refusal && started && pending->term != leader_term_) {
    refusal = kv::NotLeaseholder{LeaderNode(parts_)};
  }
  if (!refusal && !started && CannotCommit(parts_) && kv::InfoOf(pending->first()).writes) {
    refusal = kv::Unavailable{kStalled};
  }
  if (refusal) return Finish(id, *std::move(refusal));
  WidenUncertainty(parts_.lease, &txn);
  if (!started) {
    gate_.LookAhead(pending);
    if (!parts_.state.intents().empty() && WaitsForIntent(pending)) return;
    if (WaitsForReservations(pending)) return;
    if (WaitsToWrite(pending)) return;
    if (std::holds_alternative<kv::SplitRequest>(pending->first())) return EvaluateSplit(pending);
    if (kv::InfoOf(pending->first()).writes) {
      parts_.concurrency.SetLowWater(parts_.host().ClosedTime());
    }
    Evaluator::Begin(pending);
    pending->term = leader_term_;
  }
  if (pending->evaluation == nullptr) {
    if (!evaluator_.ContinueReads(*pending, &pending->reads)) return EvaluateLater(pending);
    return FinishReads(pending);
  }
  std::optional<EvalResult> result = evaluator_.Continue(pending);
  if (!result.has_value()) return EvaluateLater(pending);
  if (kv::InfoOf(pending->first()).writes) return FinishWrite(pending, *std::move(result));
  pending->reads.Add(*std::move(result));
  FinishReads(pending);
}

void RequestPath::EvaluateLater(PendingRequest* pending) {
  pending->reads.ContinueLater(parts_, pending->request, [this, id = pending->id] {
    const auto it = requests_.find(id);
    if (it == requests_.end()) return;  // see AbandonReads
    Evaluate(it->second.get());
    DrainResumed();
  });
}

void RequestPath::EvaluateSplit(PendingRequest* pending) {
  const auto& request = std::get<kv::SplitRequest>(pending->first());
  if (request.key == parts_.state.descriptor().span.start) {
    return Finish(pending->id, OneReply(kv::EmptyReply{}));
  }
  if (auto refusal = proposer_->CheckSplit(request, pending->request.txn.read_ts))
    return Finish(pending->id, *std::move(refusal));
  const auto index = Propose(pending, kv::EmptyReply{}, proposer_->EncodeSplit(request));
  if (index.has_value()) proposer_->OnSplitProposed(*index);
}

void RequestPath::FinishReads(PendingRequest* pending) {
  // Taken out, because a request whose timestamp is moved starts again.
  ReadBatch reads = std::exchange(pending->reads, {});
  std::optional<kv::Refusal> refusal = gate_.WhyMoveAfterRead(pending, std::move(reads.refusal()));
  if (refusal && ForwardReadTimestamp(pending, *refusal)) return;
  ++parts_.stats.reads;
  // If the lease ended during the evaluation, the rows may be stale.
  if (!refusal && !parts_.lease.Serves()) refusal = kv::NotLeaseholder{};
  if (refusal) return Finish(pending->id, *std::move(refusal));
  std::vector<kv::Reply> replies = reads.TakeReplies();
  if (gate_.WaitsWithPages(pending, replies)) return parts_.concurrency.Finish(pending->id);
  NoteUsedLocks(pending->request, &parts_.concurrency);
  // New gaps could starve a request that waits for a recall, such as a split.
  if (!parked_.has_parked_at({}) && !parked_.has_woken()) gaps_.TryGrant(*pending, &replies);
  Finish(pending->id, std::move(replies));
}

// Moves a transaction's first read up to now, where nothing is newer or uncertain, instead of
// sending it back to the gateway. A later read moves no further than it must, because the gateway
// has to refresh up to there. Its latches were taken for the old timestamp, so it queues again.
bool RequestPath::ForwardReadTimestamp(PendingRequest* pending, const kv::Refusal& refusal) {
  kv::TxnMeta& txn = pending->request.txn;
  const auto* const newer = std::get_if<kv::WriteTooOld>(&refusal);
  const bool is_uncertain = std::holds_alternative<kv::ReadUncertain>(refusal);
  if (txn.can_forward_read_ts && (newer != nullptr || is_uncertain)) {
    txn.read_ts = txn.uncertainty_limit = parts_.clock().Now();
  } else if (txn.can_pass_newer && newer != nullptr) {
    txn.read_ts = newer->version.Next();
    txn.uncertainty_limit = std::max(txn.uncertainty_limit, txn.read_ts);
  } else {
    return false;
  }
  parts_.concurrency.Finish(pending->id);
  Sequence(Take(pending->id));
  return true;
}

void RequestPath::FinishWrite(PendingRequest* pending, EvalResult result) {
  const RequestId id = pending->id;
  if (!result.ok()) return Finish(id, UnreadableRefusal(result.status()));
  if (auto* refusal = std::get_if<kv::Refusal>(&*result)) return Finish(id, std::move(*refusal));
  if (auto refusal = evaluator_.CheckSpace(*pending)) return Finish(id, *std::move(refusal));
  kv::Reply reply = std::get<kv::Reply>(*std::move(result));
  if (!pending->has_writes()) {
    // The reply may be stale, and the gateway acts on the state of a transaction record.
    if (!parts_.lease.Serves()) return Finish(id, kv::Refusal(kv::NotLeaseholder{}));
    const bool ends_txn = EndsTxn(pending->first(), reply);
    return Finish(id, OneReply(std::move(reply)), ends_txn);
  }
  kv::Timestamp written_at = pending->request.txn.read_ts;
  if (const auto* commit = std::get_if<kv::CommitReply>(&reply)) {
    written_at = commit->commit_ts;
    parts_.concurrency.SetWriteTimestamp(id, written_at);
  }
  // Later readings of the clock must be above everything acknowledged here. Span intents write no
  // rows yet, and their timestamp is in the future.
  if (!std::holds_alternative<kv::StageSpansRequest>(pending->first())) {
    parts_.clock().Forward(written_at);
  }
  if (std::holds_alternative<kv::BulkWriteRequest>(pending->first())) {
    // A follower may lack these rows up to the closed timestamp, so the commit that makes them
    // reachable has to be above it. The response tells the gateway.
    pending->request.txn.read_ts = std::max(written_at, parts_.host().ClosedTime().Next());
  }
  Propose(pending, std::move(reply),
          pending->sst.empty() ? EncodeCommand(std::exchange(pending->batch, storage::WriteBatch()))
                               : std::exchange(pending->sst, {}));
}

// Returns the command's log index, or nothing if the request was refused.
std::optional<uint64_t> RequestPath::Propose(PendingRequest* pending, kv::Reply reply,
                                             std::string command) {
  const raft::ProposeResult result = proposer_->Propose(std::move(command));
  if (const auto* proposed = std::get_if<raft::Proposed>(&result)) {
    pending->reply = std::move(reply);
    proposals_[proposed->index] =
        Proposal{proposed->term, pending->id, pending->request.completes_quorum};
    parts_.host().OnProposed(parts_.options.range);
    return proposed->index;
  }
  kv::Refusal refusal = kv::NotLeaseholder{LeaderNode(parts_)};
  if (std::holds_alternative<raft::Overloaded>(result)) {
    refusal = kv::Unavailable{"the range is overloaded with writes", /*overloaded=*/true};
  }
  Finish(pending->id, std::move(refusal));
  return std::nullopt;
}

void RequestPath::CompleteProposals(std::span<const raft::Entry> entries) {
  const uint64_t first = entries.front().index;
  while (!proposals_.empty() && proposals_.begin()->first <= entries.back().index) {
    const auto [index, proposal] = *proposals_.begin();
    proposals_.erase(proposals_.begin());
    const auto it = requests_.find(proposal.request);
    CHECK(it != requests_.end());
    PendingRequest& pending = *it->second;
    parts_.concurrency.Finish(proposal.request);
    if (pending.charge.has_value()) parked_.Wake(kv::Key());
    CHECK_GE(index, first);
    if (entries[index - first].term != proposal.term) {
      // Another leader's entry took the index, so the command had no effect.
      Respond(proposal.request, kv::Refusal(kv::NotLeaseholder{LeaderNode(parts_)}));
      continue;
    }
    parts_.stats.commits += std::holds_alternative<kv::CommitReply>(*pending.reply);
    if (!proposal.is_answered) ReleaseAfterWrite(pending);
    const auto* const stage = std::get_if<kv::StageRequest>(&pending.first());
    for (size_t i = 0; proposal.has_committed && stage != nullptr && i < stage->writes.size();
         ++i) {
      LearnCommit(pending.request.txn, kv::Span::Point(stage->writes[i].key));
    }
    Respond(proposal.request, OneReply(*std::move(pending.reply)));
  }
  DrainResumed();
}

void RequestPath::LearnCommit(const kv::TxnMeta& txn, const kv::Span& span) {
  parts_.state.intents().Learn(txn.id, txn.read_ts, span,
                               [this](const kv::Key& key) { parked_.Wake(key); });
}

void RequestPath::ReleaseAfterWrite(const PendingRequest& pending) {
  const kv::TxnId& txn = pending.request.txn.id;
  if (const auto* stage = std::get_if<kv::StageRequest>(&pending.first())) {
    // Backwards, because locks are mostly taken in key order (LockTable::LetGo).
    for (auto write = stage->writes.rbegin(); write != stage->writes.rend(); ++write) {
      parts_.concurrency.LetGo(txn, write->key);
    }
    parts_.concurrency.gaps().FinishTxn(txn);
    gate_.table().NoteWrites(stage->writes);
    ReleaseReservations(txn);  // the next reader waits for the intents instead
  } else if (const auto* commit = std::get_if<kv::CommitRequest>(&pending.first())) {
    gate_.table().NoteWrites(commit->writes);
  }
  if (EndsTxn(pending.first(), *pending.reply)) EndTxn(txn);
}

// The write keeps its latches until it is applied. Its locks go now, because the client's next
// transaction must not find them.
void RequestPath::AnswerEarly() {
  if (proposals_.empty()) return;
  for (auto& [index, proposal] : proposals_) {
    if (proposal.is_answered || !proposal.gateway.valid() || proposal.term != parts_.raft.term())
      continue;
    const auto* const gateway = parts_.state.descriptor().FindNode(proposal.gateway);
    if (gateway == nullptr || !parts_.raft.CompletesQuorum(gateway->id, index)) continue;
    proposal.is_answered = true;
    PendingRequest& pending = *requests_.at(proposal.request);
    const kv::TxnMeta& txn = pending.request.txn;
    const auto* const commit = std::get_if<kv::CommitReply>(&*pending.reply);
    parts_.lease.NoteEarlyAnswer(commit != nullptr ? commit->commit_ts : txn.read_ts);
    ReleaseAfterWrite(pending);
    std::exchange(pending.done, nullptr)(
        {.result = OneReply(*pending.reply),
         .read_ts = txn.read_ts,
         .observed_now = parts_.clock().Now(),
         .awaited = {{parts_.options.range, gateway->id.value(), proposal.term, index}},
         .queued = pending.queue.result});
  }
  DrainResumed();
}

void RequestPath::AbandonProposals() {
  for (const auto& [index, proposal] : std::exchange(proposals_, {})) {
    parts_.concurrency.Finish(proposal.request);
    Respond(proposal.request,
            kv::Refusal(kv::Ambiguous{"leadership changed while the command was replicated"}));
  }
}

// Their next slice would refuse them too, but it may be waiting for a slow disk.
void RequestPath::AbandonReads() {
  std::vector<RequestId> ids;
  for (const auto& [id, pending] : requests_) {
    if (pending->reads.started()) ids.push_back(id);
  }
  std::ranges::sort(ids);  // a simulation must not depend on the hash table
  for (const RequestId id : ids) {
    parts_.concurrency.Finish(id);
    Respond(id, kv::Refusal(kv::NotLeaseholder{LeaderNode(parts_)}));
  }
}

void RequestPath::OnLeadershipChanged(uint64_t term) {
  if (leader_term_ != 0) {
    AbandonProposals();
    AbandonReads();
    parts_.concurrency.Clear();
    gate_.table().Clear();
    WakeAll();  // to be told who leads now
    DrainResumed();
  }
  leader_term_ = term;
}

void RequestPath::Close() {
  follower_reads_.Close();
  AbandonProposals();
  gate_.table().Clear();
  while (gate_.table().has_woken()) gate_.table().TakeWoken();
  parked_.WakeDue(INT64_MAX);
  while (parked_.has_woken()) {
    std::unique_ptr<PendingRequest> pending = parked_.TakeWoken();
    const RequestId id = pending->id;
    requests_[id] = std::move(pending);
  }
  // In the order of arrival, so that a simulation does not depend on the hash table.
  std::vector<RequestId> ids;
  ids.reserve(requests_.size());
  for (const auto& [id, pending] : requests_) ids.push_back(id);
  std::ranges::sort(ids);
  for (const RequestId id : ids) Respond(id, kv::Refusal(kv::NotLeaseholder{}));
}

bool RequestPath::IsEvaluatingWrite() const {
  return std::ranges::any_of(requests_, [](const auto& entry) {
    const PendingRequest& pending = *entry.second;
    return pending.evaluation != nullptr && !pending.reply && kv::InfoOf(pending.first()).writes;
  });
}

void RequestPath::EndWaits() {
  std::vector<PendingRequest::Done> proposers;
  for (auto& [index, proposal] : proposals_) {
    proposal.gateway = {};
    PendingRequest::Done& done = requests_.at(proposal.request)->done;
    if (done) proposers.push_back(std::exchange(done, nullptr));
  }
  for (PendingRequest::Done& done : proposers) {
    done({.result = kv::Refusal(kv::Ambiguous{kStalled}), .observed_now = parts_.clock().Now()});
  }
  parts_.concurrency.RefuseWaiting(kStalled);
}

void RequestPath::Tick(int64_t now_ns) {
  if (CannotCommit(parts_)) EndWaits();
  parts_.concurrency.Tick(now_ns);
  gate_.Tick(now_ns);
  gaps_.SendRecalls(now_ns);
  if (parked_.has_parked() || !parts_.state.intents().empty()) WakeDue(now_ns);
  DrainResumed();
}

void RequestPath::Finish(RequestId id, Result result, bool ends_txn) {
  parts_.concurrency.Finish(id);
  const kv::TxnId txn = ends_txn ? requests_.at(id)->request.txn.id : kv::TxnId();
  Respond(id, std::move(result));
  if (ends_txn) EndTxn(txn);
  DrainResumed();
}

void RequestPath::Respond(RequestId id, Result result) {
  const auto* refusal = std::get_if<kv::Refusal>(&result);
  if (refusal != nullptr && std::holds_alternative<kv::RefreshFailed>(*refusal)) {
    ++parts_.stats.refresh_failures;
  }
  const std::unique_ptr<PendingRequest> pending = Take(id);
  if (!pending->done) return;  // it was answered early
  const bool is_wrong_range =
      refusal != nullptr && std::holds_alternative<kv::WrongRange>(*refusal);
  kv::BatchResponse response{.result = std::move(result),
                             .read_ts = pending->request.txn.read_ts,
                             .observed_now = parts_.clock().Now(),
                             .queued = std::move(pending->queue.result)};
  if (!is_wrong_range) return pending->done(std::move(response));
  parts_.host().FindRanges(std::move(pending->request),
                           [done = std::move(pending->done), response = std::move(response)](
                               std::vector<kv::RangeInfo> ranges) mutable {
                             response.result = kv::Refusal(kv::WrongRange{std::move(ranges)});
                             done(std::move(response));
                           });
}

std::unique_ptr<PendingRequest> RequestPath::Take(RequestId id) {
  auto node = requests_.extract(id);
  CHECK(!node.empty());
  return std::move(node.mapped());
}

void RequestPath::Rollback(const kv::TxnId& txn) {
  // Once woken, its parked requests would take locks that nobody releases.
  for (std::unique_ptr<PendingRequest>& pending : parked_.TakeParkedOf(txn)) {
    const RequestId id = pending->id;
    requests_[id] = std::move(pending);
    Respond(id, kv::Refusal(kv::TxnAborted{"the transaction has ended"}));
  }
  EndTxn(txn);
  DrainResumed();
}

void RequestPath::EndTxn(const kv::TxnId& txn) {
  parts_.concurrency.FinishTxn(txn);
  parts_.state.intents().DropReservedBy(txn, [this](const kv::Key& key) { parked_.Wake(key); });
  ReleaseReservations(txn);
}

void RequestPath::ReleaseReservations(const kv::TxnId& txn) {
  if (!gate_.table().empty()) gate_.table().Release(txn, parts_.NowNs());
}

void RequestPath::ResumeAfterReservations(const ReservationGate::Table::Outcome& outcome) {
  const RequestId id = outcome.id;
  PendingRequest& pending = *requests_.at(id);
  // Nobody would release its locks. A write finds out by itself what has become of its transaction.
  if (outcome.txn_ended && !kv::InfoOf(pending.first()).writes) {
    return Respond(id, kv::Refusal(kv::TxnAborted{"the transaction has ended"}));
  }
  gate_.OnWoken(outcome, &pending);
  Sequence(Take(id));
}

void RequestPath::WakeDue(int64_t now_ns) {
  parts_.state.intents().DropReserved(now_ns);
  parked_.WakeDue(now_ns);
}

void RequestPath::DrainResumed() {
  if (!std::exchange(draining_, true)) DrainSlice();
}

void RequestPath::DrainSlice() {
  int64_t begin_ns = 0;
  for (int resumed = 0; HasResumed(); ++resumed) {
    const int64_t now_ns = parts_.NowNs();
    if (resumed == 0) begin_ns = now_ns;
    if (resumed == kResumedMax || now_ns - begin_ns >= kResumedNsMax) {
      return parts_.host().RunLater([this] { DrainSlice(); });
    }
    if (parked_.has_woken()) {
      Sequence(parked_.TakeWoken());
      continue;
    }
    if (gate_.table().has_woken()) {
      ResumeAfterReservations(gate_.table().TakeWoken());
      continue;
    }
    concurrency::Resumed next = std::move(resumed_[next_resumed_++]);
    concurrency::SequenceResult outcome;
    if (auto* proceed = std::get_if<concurrency::Proceed>(&next.outcome)) {
      outcome = std::move(*proceed);
    } else {
      outcome = std::get<concurrency::Refused>(std::move(next.outcome));
    }
    HandleOutcome(next.id, std::move(outcome));
  }
  draining_ = false;
}

bool RequestPath::HasResumed() {
  if (parked_.has_woken() || gate_.table().has_woken()) return true;
  if (next_resumed_ == resumed_.size()) {
    resumed_ = parts_.concurrency.TakeResumed();
    next_resumed_ = 0;
  }
  return !resumed_.empty();
}

}  // namespace steno::range
