#include "kv/api/node_batch.h"

#include <atomic>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/request_info.h"

namespace steno::kv {
namespace {

// Collects the responses to the writes on the threads that give them, which saves a hand-off.
class WriteResponses {
 public:
  WriteResponses(size_t count, Respond respond)
      : responses_(count), missing_(count), respond_(std::move(respond)) {}

  void Set(size_t i, BatchResponse response) {
    responses_[i] = std::move(response);
    if (--missing_ > 0) return;
    BatchResponse all;
    for (BatchResponse& one : responses_) {
      all.replies().push_back(one.ok() ? std::move(one.replies()[0]) : Reply());
      all.refusals.push_back(one.ok() ? std::nullopt : std::optional(one.refusal()));
      all.awaited.insert(all.awaited.end(), one.awaited.begin(), one.awaited.end());
      all.queued.Add(one.queued);
    }
    respond_(std::move(all));
  }

 private:
  std::vector<BatchResponse> responses_;
  std::atomic<size_t> missing_;
  Respond respond_;
};

}  // namespace

std::optional<Refusal> WhyCheckFailed(const BatchRequest& check, const BatchResponse& response) {
  if (!response.ok()) return response.refusal();
  const auto& replies = std::get<std::vector<Reply>>(response.result);
  for (size_t i = 0; i < check.requests.size(); ++i) {
    const auto* const get = std::get_if<GetRequest>(&check.requests[i]);
    if (get == nullptr) continue;
    const auto* const row = i < replies.size() ? std::get_if<GetReply>(&replies[i]) : nullptr;
    if (row == nullptr || !row->value.has_value()) return RefreshFailed{get->key, {}};
  }
  return std::nullopt;
}

Task<void> ServeNodeBatch(BatchRequest batch, ExecuteAtRange execute, Respond respond) {
  std::vector<BatchRequest> checks;
  std::vector<BatchRequest> writes;
  for (size_t i = 0; i < batch.requests.size(); ++i) {
    const bool is_write = InfoOf(batch.requests[i]).writes;
    const bool continues = i > 0 && batch.ranges[i] == batch.ranges[i - 1] &&
                           std::holds_alternative<GetRequest>(batch.requests[i]) &&
                           std::holds_alternative<GetRequest>(batch.requests[i - 1]);
    std::vector<BatchRequest>& parts = is_write ? writes : checks;
    if (!continues) {
      parts.push_back({.range = batch.ranges[i],
                       .txn = batch.txn,
                       .anchor = batch.anchor,
                       .completes_quorum = batch.completes_quorum,
                       .queueing = batch.queueing,
                       .companions = is_write ? batch.companions : std::vector<AnchorRange>()});
    }
    if (auto* commit = std::get_if<CommitRequest>(&batch.requests[i])) commit->abortable = true;
    parts.back().requests.push_back(std::move(batch.requests[i]));
  }
  std::vector<Future<BatchResponse>> checked;
  for (const BatchRequest& check : checks) {
    const Promise<BatchResponse> promise;
    checked.push_back(promise.GetFuture());
    execute(check, [promise](BatchResponse response) { promise.Set(std::move(response)); });
  }
  for (size_t i = 0; i < checks.size(); ++i) {
    const BatchResponse response = co_await std::move(checked[i]);
    if (auto why = WhyCheckFailed(checks[i], response)) co_return respond({.result = *why});
  }
  if (writes.empty()) co_return respond({});
  const auto all = std::make_shared<WriteResponses>(writes.size(), std::move(respond));
  for (size_t i = 0; i < writes.size(); ++i) {
    execute(std::move(writes[i]), [all, i](BatchResponse one) { all->Set(i, std::move(one)); });
  }
}

}  // namespace steno::kv
