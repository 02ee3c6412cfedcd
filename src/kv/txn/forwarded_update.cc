#include "kv/txn/forwarded_update.h"

#include <utility>
#include <variant>
#include <vector>

#include "base/status_macros.h"
#include "kv/api/cluster_features.h"
#include "kv/txn/coordinator.h"
#include "kv/txn/deadlock_watch.h"
#include "kv/txn/errors.h"

namespace steno::txn {
namespace {

kv::Error UnknownOutcome(std::string reason) {
  return ToError(kv::Ambiguous{std::move(reason)});
}

// Makes sure that the update cannot commit any more, and finds out whether it has.
Task<kv::KvResult<ForwardedOutcome>> AbortForwarded(Router* router, const kv::BatchRequest& batch) {
  const kv::Key& key = std::get<kv::GetRequest>(batch.requests[0]).key;
  const kv::StagedTxn owner{
      .anchor = key,
      .began = batch.txn.read_ts,
      .expires_at = std::get<kv::CommitRequest>(batch.requests[1]).expires_at};
  const std::optional<kv::Reply> reply = co_await router->Ask(
      batch.txn.id, batch.txn.read_ts, kv::RecordRequest{owner, kv::RecordAction::kAbort});
  const auto* const record = reply.has_value() ? std::get_if<kv::RecordReply>(&*reply) : nullptr;
  if (record != nullptr && record->state == kv::RecordState::kAborted) {
    co_return ToError(kv::TxnAborted{"the node that was to run the update did not answer"});
  }
  if (record == nullptr || record->state != kv::RecordState::kCommitted) {
    co_return UnknownOutcome("the range of the updated row does not answer");
  }
  const std::optional<kv::Reply> row =
      co_await router->Ask(batch.txn.id, record->ts, kv::GetRequest{.key = key});
  const auto* const get = row.has_value() ? std::get_if<kv::GetReply>(&*row) : nullptr;
  if (get == nullptr || !get->value.has_value()) {
    co_return UnknownOutcome("the update has committed, but its row cannot be read");
  }
  co_return ForwardedOutcome{.committed_at = record->ts, .value = *get->value};
}

}  // namespace

Task<kv::KvResult<ForwardedOutcome>> SendForwardedUpdate(Router* router, kv::NodeId node,
                                                         const kv::BatchRequest& batch) {
  std::optional<kv::BatchResponse> response = co_await router->AskOnce(node, batch);
  if (!response.has_value()) {
    router->ranges().SetLeaseholder(batch.range, kv::NodeId());
    co_return co_await AbortForwarded(router, batch);
  }
  if (!response->ok()) {
    const kv::Refusal& refusal = response->refusal();
    if (std::holds_alternative<kv::Ambiguous>(refusal)) {
      co_return co_await AbortForwarded(router, batch);
    }
    if (const auto* const elsewhere = std::get_if<kv::NotLeaseholder>(&refusal)) {
      router->ranges().SetLeaseholder(batch.range, elsewhere->leaseholder);
    }
    co_return ForwardedOutcome();
  }
  std::vector<kv::Reply>& replies = response->replies();
  auto* const row = replies.empty() ? nullptr : std::get_if<kv::GetReply>(replies.data());
  if (row != nullptr && replies.size() == 1) {
    const kv::Timestamp observed = response->observed_now;
    co_return ForwardedOutcome{.read = RoutedResponse{.response = *std::move(response),
                                                      .clocks = {{batch.range, observed}}}};
  }
  const auto* const commit = row == nullptr ? nullptr : std::get_if<kv::CommitReply>(&replies[1]);
  if (commit == nullptr || !row->value.has_value())
    co_return co_await AbortForwarded(router, batch);
  co_return ForwardedOutcome{.committed_at = commit->commit_ts, .value = *std::move(row->value)};
}

bool Coordinator::MayForwardUpdate(kv::KeyView key) const {
  const bool is_untouched = writes_.empty() && locks_.asked == 0 && checks_ == nullptr &&
                            present_.empty() && bulk_.oldest().empty() && !held_.full();
  return is_untouched && !CheckUsable() && context_->node.valid() &&
         context_->router->ranges().FindServedApart(context_->node, key).has_value() &&
         context_->features->Has(kv::Feature::kPlacement);
}

Task<kv::KvResult<std::optional<std::string>>> Coordinator::ForwardUpdate(kv::Key key,
                                                                          std::string program) {
  const std::optional<std::string> not_committed;
  RangeCache& ranges = context_->router->ranges();
  const auto there = ranges.FindServedApart(context_->node, key);
  if (!there.has_value()) co_return not_committed;
  BeginTime();
  kv::BatchRequest batch{there->first.range, Meta(), relied_, {}, std::move(program)};
  batch.txn.uncertainty_limit = view_->time.uncertainty_limit(batch.range);
  batch.guards.insert(batch.guards.end(), guards_.begin(), guards_.end());
  context_->guard_holds->Take(batch.txn.read_ts, &batch.guards, &known_guards_);
  kv::CommitRequest commit{.writes = {},
                           .reads = view_->ReadSpans(),
                           .expires_at = context_->clock->Now().Plus(kCommitExpiryUs),
                           .held = held_.ToProve(/*proves_locks=*/false)};
  if (!known_guards_.empty()) commit.latest = known_guards_.until();
  batch.requests.emplace_back(kv::GetRequest{.key = key, .lock = kv::LockStrength::kExclusive});
  batch.requests.emplace_back(std::move(commit));
  if (ranges.WholeRange(batch) != batch.range) co_return not_committed;

  MayLock({key});
  context_->deadlocks->Asks(id_, {key}, locks_.answered);
  const int64_t sent_ns = context_->clock->clock().MonotonicNs();
  kv::KvResult<ForwardedOutcome> outcome =
      co_await SendForwardedUpdate(context_->router, there->second, batch);
  const std::optional<kv::Deadlock> cycle = context_->deadlocks->Answered(id_);
  CountCosts({}, sent_ns, /*locks=*/true);
  if (!outcome.has_value()) co_return Fail(outcome.error());
  if (!outcome->committed_at.empty()) {
    forwarded_at_ = outcome->committed_at;
    (void)context_->clock->Update(forwarded_at_);
    OnCommitted(batch.range);
    co_return std::optional(std::move(outcome->value));
  }
  if (cycle.has_value()) co_return Fail(ToError(*cycle));
  if (!outcome->read.has_value()) co_return not_committed;
  // The caller's own locking read finds the row here.
  guards_.clear();
  relied_.clear();
  locks_.answered = true;
  CO_RETURN_IF_ERROR(co_await AcceptReplies(view_, batch, &*outcome->read));
  if (known_guards_.until() < view_->time.read_ts()) {
    CO_RETURN_IF_ERROR(co_await CheckKnownGuards());
  }
  co_return not_committed;
}

}  // namespace steno::txn
