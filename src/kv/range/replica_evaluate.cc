// Evaluation half of Replica: from granted latches to an answer or a proposal.
#include <algorithm>
#include <utility>
#include <variant>

#include "base/check.h"
#include "kv/api/cluster_features.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "kv/range/declare.h"
#include "kv/range/key_bounds.h"
#include "kv/range/replica.h"

namespace steno::range {
namespace {

// Keys between two looks at the clock: few first, as they may be slow.
constexpr int64_t kStepsFirst = 16;

bool IsWrite(const kv::Request& request) {
  return kv::InfoOf(request).writes;
}

// What clears a span frees space, and so does what begins it, or takes its record away: the commit
// of a DROP or TRUNCATE, and the ids that TRUNCATE takes. One that writes rows as well is as any
// other.
bool FreesSpace(const kv::Request& request) {
  if (std::holds_alternative<kv::ClearSpanRequest>(request)) return true;
  // Others wait for it, and the intents that it settles have their space already.
  if (kv::InfoOf(request).settles) return true;
  const auto* commit = std::get_if<kv::CommitRequest>(&request);
  if (commit == nullptr) return false;
  const kv::Span dropped = kv::keys::DroppedSpans();
  const kv::Span rows = {kv::Key(1, kv::keys::kTablePrefix), kv::keys::kGlobalMax};
  const auto writes_in = [commit](const kv::Span& span) {
    return std::ranges::any_of(
        commit->writes, [&span](const kv::Write& write) { return span.Contains(write.key); });
  };
  const kv::Span ids = kv::keys::IdCounters();
  const bool takes_ids = std::ranges::all_of(
      commit->writes, [&ids](const kv::Write& write) { return ids.Contains(write.key); });
  return takes_ids || (writes_in(dropped) && !writes_in(rows));
}

struct WriteEvaluator {
  const EvalContext& context;
  storage::WriteBatch* batch;
  EvalResult operator()(const kv::BulkWriteRequest& r) const {
    return EvalBulkWrite(r, context, batch);
  }
  EvalResult operator()(const kv::ClearSpanRequest& r) const {
    return EvalClearSpan(r, context, batch);
  }
  EvalResult operator()(const kv::RecordRequest& r) const { return EvalRecord(r, context, batch); }
  EvalResult operator()(const kv::StageSpansRequest& r) const {
    return EvalStageSpans(r, context, batch);
  }
  EvalResult operator()(const kv::ResolveRequest& r) const {
    return EvalResolve(r, context, batch);
  }
  EvalResult operator()(const kv::SettleRequest& r) const { return EvalSettle(r, context, batch); }
  template <typename Other>
  EvalResult operator()(const Other&) const {
    CHECK(false) << "not a write";
    return absl::InternalError("not a write");
  }
};

// Whether it looks at keys alone, and takes no locks.
bool IsPlainRead(const kv::BatchRequest& batch) {
  return std::ranges::all_of(batch.requests, [](const kv::Request& request) {
    const auto* get = std::get_if<kv::GetRequest>(&request);
    return get == nullptr ? std::holds_alternative<kv::ScanRequest>(request)
                          : get->lock == kv::LockStrength::kNone;
  });
}

}  // namespace

void Replica::Execute(kv::BatchRequest request, Done done) {
  auto pending = std::make_unique<Pending>();
  pending->id = concurrency::RequestId(next_request_++);
  pending->request = std::move(request);
  pending->done = std::move(done);
  const kv::BatchRequest& batch = pending->request;
  if (const char* why = Malformed(batch)) {
    pending->done({.result = kv::Refusal(kv::Unavailable{why})});
    return;
  }
  // Where nobody else is served, a read is done before anybody can come: it needs no latches.
  // Whatever stands in its way is looked at in its turn.
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  const bool is_alone =
      IsPlainRead(batch) && concurrency_.requests() == 0 && intents_.empty() &&
      !CheckServing(batch.txn) && !CheckKeys(batch) &&
      concurrency_.Heartbeat(batch.txn.id, now_ns) == concurrency::Liveness::kAlive;
  if (!is_alone) return Sequence(std::move(pending));
  kv::TxnMeta& txn = pending->request.txn;
  const kv::Timestamp asked_limit = txn.uncertainty_limit;
  txn.uncertainty_limit = std::max(asked_limit, lease_.BeganAbove());
  ReadAround(batch);
  // Without latches it must not span slices. What it has read is cached for its second attempt.
  ReadBatch reads;
  const bool finished = reads.Continue(batch, {}, Context(*pending), options_.evaluation_steps);
  if (!finished || reads.refusal() || !lease_.Serves()) {
    txn.uncertainty_limit = asked_limit;
    return Sequence(std::move(pending));
  }
  ++stats_.reads;
  pending->done({.result = reads.TakeReplies(),
                 .read_ts = txn.read_ts,
                 .observed_now = options_.clock->Now()});
}

EvalContext Replica::Context(const Pending& pending) {
  // Nobody asks a range that has everything to promise anything.
  const bool promises = !HoldsAllKeys(descriptor_.span);
  const Clock& clock = options_.clock->clock();
  const int64_t now_ns = clock.MonotonicNs();
  return EvalContext{
      .reader = options_.engine,
      .deferred = &deferred_,
      .ssts = options_.host->Has(kv::Feature::kSstsInLog) ? options_.engine : nullptr,
      .sst_bytes_min = options_.sst_bytes_min,
      .sizes = options_.sizes,
      .range = options_.range,
      .txn = &pending.request.txn,
      .timestamps = &concurrency_.timestamps(),
      .newest = &newest_,
      .rows = &rows_,
      .committed = &committed_,
      .writes = &writes_,
      .cleared = &cleared_,
      .intents = &intents_,
      .gc_threshold = gc_threshold_,
      .lease_began = lease_.BeganAbove(),
      .lost_locks = concurrency_.IsAborted(pending.request.txn.id),
      .quiet = promises ? &quiet_ : nullptr,
      .quiet_before = kv::Timestamp(promises ? raft_.InheritedLeaseUntil() : 0),
      .now = options_.clock->Now(),
      .until = lease_.Until(),
      .max_offset_us = options_.clock->max_offset_us(),
      .wall_us = clock.WallUs(),
      .now_ns = now_ns,
      .deadline = mvcc::Deadline(&clock, now_ns + kSliceNs)};
}

void Replica::Evaluate(Pending* pending) {
  // It may have waited since it was let in, or since its last piece.
  std::optional<kv::Refusal> refusal = CheckServing(pending->request.txn);
  const bool started = pending->evaluation != nullptr || pending->reads.started();
  if (!refusal && started && pending->term != leader_term_) {
    refusal = kv::NotLeaseholder{LeaderNode()};
  }
  // From its first piece on its latches keep the range as it is.
  if (!refusal && !started) refusal = CheckKeys(pending->request);
  if (refusal) {
    const concurrency::RequestId id = pending->id;
    concurrency_.Finish(id);
    return Refuse(id, *std::move(refusal));
  }
  kv::TxnMeta& txn = pending->request.txn;
  txn.uncertainty_limit = std::max(txn.uncertainty_limit, lease_.BeganAbove());
  if (!started) {
    if (!intents_.empty() && WaitsForIntent(pending)) return;
    Begin(pending);
  }
  if (pending->evaluation != nullptr) {
    Continue(pending);
  } else if (std::holds_alternative<kv::SplitRequest>(pending->request.requests[0])) {
    EvaluateSplit(pending);
  } else if (IsWrite(pending->request.requests[0])) {
    EvaluateWrite(pending);
  } else {
    EvaluateReads(pending);
  }
}

// What is evaluated in pieces.
void Replica::Begin(Pending* pending) {
  const kv::BatchRequest& batch = pending->request;
  const kv::Request& first = batch.requests[0];
  if (const auto* commit = std::get_if<kv::CommitRequest>(&first)) {
    pending->evaluation = EvaluateCommit(commit, &pending->batch);
  } else if (const auto* stage = std::get_if<kv::StageRequest>(&first)) {
    pending->evaluation = EvaluateStage(stage, &pending->batch);
  } else if (const auto* bulk = std::get_if<kv::BulkWriteRequest>(&first);
             bulk != nullptr && !bulk->rows.empty()) {
    pending->evaluation = EvaluateBulkRows(bulk, &pending->batch, &pending->sst);
  } else if (const auto* refresh = std::get_if<kv::RefreshRequest>(&first)) {
    pending->evaluation = EvaluateRefresh(refresh);
  }
  pending->term = leader_term_;
}

// One piece: so many keys, or fewer where they take long.
absl::StatusOr<std::optional<Answer>> Replica::EvaluatePiece(Pending* pending) {
  const Clock& clock = options_.clock->clock();
  const int64_t begin_ns = clock.MonotonicNs();
  int64_t left = options_.evaluation_steps;
  for (int64_t steps = kStepsFirst;; steps *= 2) {
    steps = std::min(left, steps);
    auto answer = pending->evaluation->Go(Context(*pending), steps);
    left -= steps;
    const bool ended = !answer.ok() || answer->has_value();
    if (ended || left <= 0 || clock.MonotonicNs() - begin_ns >= kSliceNs) return answer;
  }
}

void Replica::EvaluateLater(concurrency::RequestId id) {
  options_.host->RunLater([this, id] {
    const auto it = requests_.find(id);
    CHECK(it != requests_.end());
    Evaluate(it->second.get());
    DrainResumed();
  });
}

void Replica::Continue(Pending* pending) {
  absl::StatusOr<std::optional<Answer>> answer = EvaluatePiece(pending);
  if (answer.ok() && !answer->has_value()) return EvaluateLater(pending->id);
  EvalResult result = answer.ok() ? EvalResult(**std::move(answer)) : EvalResult(answer.status());
  if (IsWrite(pending->request.requests[0])) return FinishWrite(pending, std::move(result));
  pending->reads.Add(std::move(result));
  FinishReads(pending);
}

void Replica::EvaluateReads(Pending* pending) {
  ReadAround(pending->request);
  const bool finished = pending->reads.Continue(pending->request, pending->skipped_locks,
                                                Context(*pending), options_.evaluation_steps);
  finished ? FinishReads(pending) : EvaluateLater(pending->id);
}

void Replica::FinishReads(Pending* pending) {
  // Taken out, because a request whose timestamp is moved starts again.
  ReadBatch reads = std::exchange(pending->reads, {});
  std::optional<kv::Refusal>& refusal = reads.refusal();
  const concurrency::RequestId id = pending->id;
  if (refusal && ForwardReadTimestamp(pending, *refusal)) return;
  ++stats_.reads;
  concurrency_.Finish(id);
  if (refusal) {
    Refuse(id, *std::move(refusal));
  } else if (!lease_.Serves()) {
    // The lease ended during the evaluation: what was read may be old already.
    Refuse(id, kv::NotLeaseholder{});
  } else {
    Respond(id, {.result = reads.TakeReplies()});
  }
  DrainResumed();
}

// Moves the transaction's first read up to now, where nothing is newer or uncertain, instead of
// sending it back to the gateway. Its latches were taken for the old timestamp, so it queues anew.
bool Replica::ForwardReadTimestamp(Pending* pending, const kv::Refusal& refusal) {
  if (!pending->request.txn.can_forward_read_ts) return false;
  if (!std::holds_alternative<kv::ReadUncertain>(refusal) &&
      !std::holds_alternative<kv::WriteTooOld>(refusal)) {
    return false;
  }
  concurrency_.Finish(pending->id);
  auto node = requests_.extract(pending->id);
  std::unique_ptr<Pending> again = std::move(node.mapped());
  again->id = concurrency::RequestId(next_request_++);
  kv::TxnMeta& txn = again->request.txn;
  // Every version that was acknowledged before this moment is below it.
  txn.read_ts = options_.clock->Now();
  txn.uncertainty_limit = txn.read_ts;
  Sequence(std::move(again));
  return true;
}

std::optional<kv::Refusal> Replica::CheckWriting(const Pending& pending) {
  if (pending.batch.empty() && pending.sst.empty()) return std::nullopt;
  absl::Status status = options_.host->CheckWriting(Footprint::kTakesSpace);
  if (!status.ok() && FreesSpace(pending.request.requests[0])) {
    status = options_.host->CheckWriting(Footprint::kFreesSpace);
  }
  if (status.ok()) return std::nullopt;
  return kv::DiskFull{std::string(status.message())};
}

void Replica::EvaluateWrite(Pending* pending) {
  // Gateways of release 0.2 send span intents without asking the features, and rely on a refusal.
  // It must not come from one of several ranges: the others would have accepted theirs.
  if (std::holds_alternative<kv::StageSpansRequest>(pending->request.requests[0]) &&
      HoldsAllKeys(descriptor_.span) && !options_.host->Has(kv::Feature::kSeveralRanges)) {
    return FinishWrite(pending, kv::Refusal(kv::CannotSplit{kOlderNodeMayRemain}));
  }
  const EvalContext context = Context(*pending);
  FinishWrite(pending,
              std::visit(WriteEvaluator{context, &pending->batch}, pending->request.requests[0]));
}

void Replica::FinishWrite(Pending* pending, EvalResult result) {
  const concurrency::RequestId id = pending->id;
  std::optional<kv::Refusal> refusal = CheckWriting(*pending);
  if (!result.ok()) {
    refusal = UnreadableRefusal(result.status());
  } else if (auto* refused = std::get_if<kv::Refusal>(&*result)) {
    refusal = std::move(*refused);
  }
  if (refusal) {
    concurrency_.Finish(id);
    Refuse(id, *std::move(refusal));
    return DrainResumed();
  }
  kv::Reply reply = std::get<kv::Reply>(*std::move(result));
  if (pending->batch.empty() && pending->sst.empty()) {
    concurrency_.Finish(id);
    // What was read may be old already: of a record that is asked, each state leads elsewhere.
    if (!lease_.Serves()) {
      Refuse(id, kv::NotLeaseholder{});
      return DrainResumed();
    }
    const kv::TxnId txn = pending->request.txn.id;
    const bool ends = EndsTxn(pending->request.requests[0], reply);
    Respond(id, {.result = std::vector<kv::Reply>{std::move(reply)}});
    if (ends) concurrency_.FinishTxn(txn);
    return DrainResumed();
  }
  kv::Timestamp written_at = pending->request.txn.read_ts;
  if (const auto* commit = std::get_if<kv::CommitReply>(&reply)) {
    written_at = commit->commit_ts;
    concurrency_.SetWriteTimestamp(id, written_at);
  }
  // Later readings of the clock are above everything acknowledged here. Where spans are staged
  // nothing is written yet, and their time is still to come.
  if (!std::holds_alternative<kv::StageSpansRequest>(pending->request.requests[0])) {
    options_.clock->Forward(written_at);
  }
  if (!pending->sst.empty()) {
    Propose(pending, std::move(reply), std::exchange(pending->sst, {}));
    return;
  }
  const storage::WriteBatch batch = std::exchange(pending->batch, storage::WriteBatch());
  Propose(pending, std::move(reply), EncodeCommand(batch));
}

// The command's index; nothing: the request was refused.
std::optional<uint64_t> Replica::Propose(Pending* pending, kv::Reply reply, std::string command) {
  const concurrency::RequestId id = pending->id;
  const raft::ProposeResult result =
      raft_.Propose(raft::MakePayload(std::move(command)), options_.clock->clock().MonotonicNs());
  if (const auto* proposed = std::get_if<raft::Proposed>(&result)) {
    pending->reply = std::move(reply);
    proposals_[proposed->index] = Proposal{proposed->term, id};
    options_.host->OnProposed(options_.range);
    return proposed->index;
  }
  concurrency_.Finish(id);
  if (std::holds_alternative<raft::Overloaded>(result)) {
    Refuse(id, kv::Unavailable{"the range is overloaded with writes"});
  } else {
    Refuse(id, kv::NotLeaseholder{LeaderNode()});
  }
  DrainResumed();
  return std::nullopt;
}

}  // namespace steno::range
