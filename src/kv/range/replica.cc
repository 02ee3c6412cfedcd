#include "kv/range/replica.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/check.h"
#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/range/declare.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/key_bounds.h"
#include "kv/range/split.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

// Requests that were let in and go on in one go, before other work gets its turn.
constexpr int kResumedMax = 32;
constexpr int64_t kResumedNsMax = 5'000'000;

// What the concurrency manager refuses, in the words of kv/api.
struct ToRefusal {
  kv::NodeId leader;
  kv::Refusal operator()(const kv::LockConflict& r) const { return r; }
  kv::Refusal operator()(const kv::Deadlock& r) const { return r; }
  kv::Refusal operator()(const kv::TxnAborted& r) const { return r; }
  kv::Refusal operator()(const concurrency::LeaseLost&) const { return kv::NotLeaseholder{leader}; }
  kv::Refusal operator()(const concurrency::Overloaded& r) const {
    return kv::Unavailable{r.reason};
  }
};

}  // namespace

Replica::Replica(Options options, std::unique_ptr<raft::LogStorage> log, Rng rng)
    : options_(options),
      log_(std::move(log)),
      raft_(options_.raft, log_.get(), rng),
      lease_(&raft_, options_.clock, &concurrency_) {
  LoadState(options_.inherited);
}

Replica::~Replica() = default;

void Replica::LoadState(std::shared_ptr<Inherited> inherited) {
  newest_.Clear();
  rows_.Clear();
  std::optional<RangeDescriptor> descriptor = ReadDescriptor(*options_.engine, options_.range);
  if (!descriptor.has_value()) return;
  descriptor_ = *std::move(descriptor);
  const std::optional<AppliedState> state = AppliedState::Read(*options_.engine, options_.range);
  CHECK(state.has_value()) << "a range without applied state";
  applied_ = *state;
  // No leader has written above what it had promised, nor above what a good clock may show now.
  const kv::Timestamp shown = options_.clock->Now().Plus(options_.clock->max_offset_us());
  writes_.Begin(std::max(shown, kv::Timestamp(raft_.hard_state().lease_until)));
  cleared_.Load(*options_.engine, options_.range);
  gc_threshold_ = ReadGcThreshold(*options_.engine, options_.range);
  // Unless a snapshot has come after the split.
  if (inherited != nullptr && applied_.index == kBeginIndex) {
    committed_ = std::move(inherited->committed);
    intents_ = std::move(inherited->intents);
    return;
  }
  committed_.Load(*options_.engine, options_.range);
  intents_.Load(*options_.engine, descriptor_.span, options_.clock->clock().MonotonicNs());
}

kv::NodeId Replica::LeaderNode() const {
  const raft::ReplicaId next = raft_.transferee();
  const ReplicaDescriptor* leader = descriptor_.Find(next.valid() ? next : raft_.leader());
  return leader == nullptr || leader->id == raft_.id() ? kv::NodeId() : leader->node;
}

bool Replica::ServesNow() {
  return lease_.Serves() && options_.host->CheckServing().ok();
}

std::optional<kv::Refusal> Replica::CheckServing(const kv::TxnMeta& txn) {
  if (raft_.role() != raft::Role::kLeader) return kv::NotLeaseholder{LeaderNode()};
  if (const absl::Status status = options_.host->CheckServing(); !status.ok()) {
    return kv::Unavailable{std::string(status.message())};
  }
  if (!lease_.Serves()) return kv::NotLeaseholder{LeaderNode()};
  if (txn.read_ts > lease_.Until()) {
    return kv::Unavailable{"the lease does not reach the transaction's timestamp yet"};
  }
  return std::nullopt;
}

std::optional<kv::Refusal> Replica::CheckKeys(const kv::BatchRequest& request) {
  if (HoldsAllKeys(descriptor_.span)) return std::nullopt;
  const KeyBounds keys(request);
  if (keys.Within(descriptor_.span)) return std::nullopt;
  return kv::WrongRange{options_.host->RangesWith(keys)};
}

void Replica::Sequence(std::unique_ptr<Pending> pending) {
  Pending& p = *pending;
  requests_[p.id] = std::move(pending);
  if (auto refusal = CheckServing(p.request.txn)) return Refuse(p.id, *std::move(refusal));
  if (auto refusal = CheckKeys(p.request)) return Refuse(p.id, *std::move(refusal));

  const kv::Request& first = p.request.requests[0];
  if (std::holds_alternative<kv::RollbackRequest>(first)) {
    FinishTxn(p.request.txn.id);
    return Respond(p.id, {.result = std::vector<kv::Reply>{kv::EmptyReply{}}});
  }
  if (const auto* committed = std::get_if<kv::CommittedRequest>(&first)) {
    LearnCommitted(p.request.txn, *committed);
    Respond(p.id, {.result = std::vector<kv::Reply>{kv::EmptyReply{}}});
    return DrainResumed();
  }
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  if (std::holds_alternative<kv::HeartbeatRequest>(first)) {
    if (concurrency_.Heartbeat(p.request.txn.id, now_ns) == concurrency::Liveness::kAborted) {
      return Refuse(p.id, kv::TxnAborted{"it was silent for too long"});
    }
    return Respond(p.id, {.result = std::vector<kv::Reply>{kv::EmptyReply{}}});
  }
  if (std::holds_alternative<kv::DescribeRequest>(first)) {
    kv::DescribeReply reply{descriptor_.Info(options_.node)};
    const kv::Span& span = descriptor_.span;
    reply.range.bytes = static_cast<int64_t>(options_.engine->ApproximateBytes(
        {storage::Cf::kData, storage::MvccBound(span.start), storage::MvccBound(span.end)}));
    return Respond(p.id, {.result = std::vector<kv::Reply>{std::move(reply)}});
  }
  if (std::holds_alternative<kv::WaitsRequest>(first)) {
    kv::WaitsReply reply{concurrency_.WaitsFrom(p.request.txn.id)};
    return Respond(p.id, {.result = std::vector<kv::Reply>{std::move(reply)}});
  }
  HandleOutcome(p.id, concurrency_.Sequence(p.id, Declare(p.request), now_ns));
  DrainResumed();
}

void Replica::HandleOutcome(concurrency::RequestId id, concurrency::SequenceResult outcome) {
  if (std::holds_alternative<concurrency::Wait>(outcome)) {
    ++stats_.lock_waits;
    return;
  }
  if (auto* refused = std::get_if<concurrency::Refused>(&outcome)) {
    if (std::holds_alternative<kv::Deadlock>(*refused)) ++stats_.deadlocks;
    return Refuse(id, std::visit(ToRefusal{LeaderNode()}, *refused));
  }
  const auto it = requests_.find(id);
  CHECK(it != requests_.end());
  it->second->skipped_locks = std::get<concurrency::Proceed>(std::move(outcome)).skipped;
  Evaluate(it->second.get());
}

void Replica::DrainResumed() {
  if (!std::exchange(draining_, true)) DrainPiece();
}

void Replica::DrainPiece() {
  int64_t begin_ns = 0;
  for (int gone_on = 0; HasResumed(); ++gone_on) {
    const int64_t now_ns = options_.clock->clock().MonotonicNs();
    if (gone_on == 0) begin_ns = now_ns;
    if (gone_on == kResumedMax || now_ns - begin_ns >= kResumedNsMax) {
      return options_.host->RunLater([this] { DrainPiece(); });
    }
    if (!woken_.empty()) {
      SequenceWoken();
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

bool Replica::HasResumed() {
  if (!woken_.empty()) return true;
  if (next_resumed_ == resumed_.size()) {
    resumed_ = concurrency_.TakeResumed();
    next_resumed_ = 0;
  }
  return !resumed_.empty();
}

void Replica::Respond(concurrency::RequestId id, kv::BatchResponse response) {
  auto node = requests_.extract(id);
  CHECK(!node.empty());
  Pending& pending = *node.mapped();
  response.observed_now = options_.clock->Now();
  if (response.read_ts.empty()) response.read_ts = pending.request.txn.read_ts;
  pending.done(std::move(response));
}

void Replica::Refuse(concurrency::RequestId id, kv::Refusal refusal) {
  if (std::holds_alternative<kv::RefreshFailed>(refusal)) ++stats_.refresh_failures;
  Respond(id, {.result = std::move(refusal)});
}

void Replica::FinishTxn(const kv::TxnId& txn) {
  // Who waits for an intent would lock anew once that is gone, for nobody.
  std::vector<std::unique_ptr<Pending>> ended;
  for (auto it = parked_.begin(); it != parked_.end();) {
    if (it->second->request.txn.id != txn) {
      ++it;
      continue;
    }
    ended.push_back(std::move(it->second));
    it = parked_.erase(it);
  }
  for (std::unique_ptr<Pending>& pending : ended) {
    const concurrency::RequestId id = pending->id;
    requests_[id] = std::move(pending);
    Refuse(id, kv::TxnAborted{"the transaction has ended"});
  }
  concurrency_.FinishTxn(txn);
  DrainResumed();
}

void Replica::Step(raft::Message message) {
  // The leader may have heard from the replica that was here before the split was applied, and had
  // nothing.
  const bool begins = message.type == raft::MessageType::kHeartbeat && initialized() &&
                      raft_.last_index() == kBeginIndex;
  raft_.Step(std::move(message), options_.clock->clock().MonotonicNs());
  if (begins) raft_.TellCommitted();
  options_.host->RaftHasWork(options_.range);
}

void Replica::Tick() {
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  const bool may_serve = options_.host->CheckServing().ok();
  const bool may_lead = may_serve && !options_.host->Leaves();
  if (raft_.role() == raft::Role::kLeader) {
    if (may_serve) lease_.Extend();
    if (!may_lead) GiveLeadershipAway();
    raft_.Tick(now_ns);
    // What is old enough is told by the clock.
    if (may_serve && lease_.Serves() && now_ns >= next_collect_ns_) CollectRecords();
  } else if (may_lead) {
    // A follower that may not lead must not become leader: without ticks it never campaigns.
    raft_.Tick(now_ns);
  }
  concurrency_.Tick(now_ns);
  if (deferred_.IsDue(now_ns) && !options_.engine->MayStall()) WriteDeferred();
  if (!parked_.empty() || !intents_.empty()) WakeParked(now_ns);
  DrainResumed();
  options_.host->RaftHasWork(options_.range);
}

void Replica::GiveLeadershipAway(absl::FunctionRef<bool(kv::NodeId)> may) {
  if (raft_.role() != raft::Role::kLeader || raft_.transferee().valid()) return;
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  raft::ReplicaId best;
  // Whether it lives, and what it has.
  std::pair<bool, uint64_t> best_state;
  for (const ReplicaDescriptor& replica : descriptor_.replicas) {
    if (replica.id == raft_.id() || !raft_.conf().IsVoter(replica.id)) continue;
    if (!options_.host->MayLead(replica.node) || !may(replica.node)) continue;
    const auto* progress = raft_.tracker().Find(replica.id);
    if (progress == nullptr) continue;
    const bool lives = now_ns - progress->acked_sent_at_ns < options_.raft.lease_duration_ns;
    const std::pair<bool, uint64_t> state(lives, progress->match());
    if (best.valid() && state < best_state) continue;
    best = replica.id;
    best_state = state;
  }
  if (!best.valid()) return;
  raft_.TransferLeadership(best, now_ns);
  options_.host->RaftHasWork(options_.range);
}

raft::Ready Replica::TakeReady() {
  raft::Ready ready = raft_.TakeReady();
  // A snapshot replaces what the engine has, or is made of it.
  if (ready.snapshot.has_value()) WriteDeferred();
  for (raft::Message& message : ready.messages) {
    if (message.type == raft::MessageType::kSnapshot && !options_.engine->MayStall())
      WriteDeferred();
    // What a clock says that cannot be relied on is nothing to begin at.
    if (message.type == raft::MessageType::kTimeoutNow && options_.host->CheckServing().ok()) {
      message.lease_until = lease_.ServedUntil().raw();
    }
  }
  return ready;
}

void Replica::OnSoftState(const raft::SoftState& state) {
  const uint64_t leader_term = state.role == raft::Role::kLeader ? state.term : 0;
  if (leader_term == leader_term_) return;
  if (leader_term_ != 0) {
    LOG_INFO("range: leadership lost range={} term={}", options_.range.value(), leader_term_);
    AbandonProposals();
    concurrency_.Clear();
    WakeParked(INT64_MAX);  // to be told who leads now
    DrainResumed();
  }
  leader_term_ = leader_term;
  descriptor_change_ = split_ = 0;
  if (leader_term_ != 0) {
    ++stats_.leaderships;
    stats_.hand_overs += raft_.ServedUntil() < raft_.InheritedLeaseUntil();
    LOG_INFO("range: leader elected range={} term={}", options_.range.value(), leader_term_);
  }
}

}  // namespace steno::range
