#include "kv/txn/commit/forwarded_update.h"

#include <utility>
#include <variant>
#include <vector>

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

}  // namespace steno::txn
