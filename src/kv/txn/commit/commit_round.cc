#include "kv/txn/commit/commit_round.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "kv/api/node_batch.h"

namespace steno::txn {
namespace {

Task<void> Route(Router* router, const kv::BatchRequest* part,
                 std::optional<kv::BatchResponse>* response, bool maybe_executed = false) {
  Task<RoutedResponse> send = maybe_executed ? router->Resend(*part) : router->Send(*part);
  RoutedResponse routed = co_await send;
  *response = std::move(routed.response);
}

// The router would return these too, and handles all others.
bool IsFinalRefusal(const kv::Refusal& refusal) {
  const auto* const intent = std::get_if<kv::IntentInWay>(&refusal);
  return intent != nullptr ? intent->yield : std::holds_alternative<kv::NoPlace>(refusal);
}

Task<void> RunAndTell(Task<void> task, Promise<bool> done) {
  co_await task;
  done.Set(true);
}

}  // namespace

CommitRound::CommitRound(const TxnContext* context, const std::vector<kv::BatchRequest>& checks,
                         const kv::BatchRequest* stage)
    : context_(context), stage_(stage) {
  RangeCache& ranges = context->router->ranges();
  for (const kv::BatchRequest& check : checks) {
    for (BatchPart& part : ranges.SplitBatch(check)) {
      Group& group = GroupOf(&part.batch);
      group.checks.push_back(std::move(part.batch));
    }
  }
  if (is_exact()) {
    writes_.push_back({.batch = *stage, .places = {}});
    // The checks of a node batch share this header, and have to pass at its time.
    writes_[0].batch.txn.can_forward_read_ts = false;
  } else if (stage != nullptr) {
    writes_ = ranges.SplitBatch(*stage);
  }
  responses_.resize(writes_.size());
  for (size_t i = 0; i < writes_.size(); ++i) GroupOf(&writes_[i].batch).writes.push_back(i);
}

bool CommitRound::is_exact() const {
  return stage_ != nullptr && std::holds_alternative<kv::CommitRequest>(stage_->requests[0]);
}

CommitRound::Group& CommitRound::GroupOf(kv::BatchRequest* part) {
  const kv::NodeId node = context_->router->NodeBatchTarget(part);
  return groups_.try_emplace(node, Group{node}).first->second;
}

Task<void> CommitRound::RunAll(std::vector<Task<void>> tasks) {
  if (tasks.empty()) co_return;
  Executor* const executor = co_await CurrentExecutor{};
  std::vector<Future<bool>> others;
  for (size_t i = 0; i + 1 < tasks.size(); ++i) {
    const Promise<bool> done;
    others.push_back(done.GetFuture());
    context_->background->Start(executor, RunAndTell(std::move(tasks[i]), done));
  }
  co_await tasks.back();
  for (Future<bool>& done : others) co_await std::move(done);
}

// Leaves what it has not settled: the checks unless all have passed, and writes without a response.
Task<void> CommitRound::SendNodeBatch(Group* group) {
  kv::BatchRequest batch;
  const auto add = [&batch](const kv::BatchRequest& part) {
    batch.txn = part.txn;
    batch.anchor = part.anchor;
    batch.requests.insert(batch.requests.end(), part.requests.begin(), part.requests.end());
    batch.ranges.resize(batch.requests.size(), part.range);
  };
  std::ranges::for_each(group->checks, add);
  for (const size_t i : group->writes) add(writes_[i].batch);
  if (!group->writes.empty()) {
    batch.queueing = stage_->queueing;
    batch.companions = stage_->companions;
  }
  const std::vector<kv::RangeId> ranges = batch.ranges;
  std::optional<kv::BatchResponse> response =
      co_await context_->router->AskOnce(group->node, std::move(batch));
  group->maybe_executed = true;
  if (!response.has_value()) {
    // Otherwise each part would wait for the silent node again.
    for (const kv::RangeId range : ranges) context_->router->ranges().SetLeaseholder(range, {});
    co_return;
  }
  if (!response->ok()) {
    group->maybe_executed = std::holds_alternative<kv::Ambiguous>(response->refusal());
    if (std::holds_alternative<kv::RefreshFailed>(response->refusal())) {
      group->failed_check = response->refusal();
    }
    co_return;
  }
  const size_t count = group->writes.size();
  if (response->replies().size() != count || response->refusals.size() != count) co_return;
  group->checks.clear();
  group->maybe_executed = std::ranges::any_of(response->refusals, [](const auto& refusal) {
    return refusal.has_value() && std::holds_alternative<kv::Ambiguous>(*refusal);
  });
  for (size_t i = 0; i < count; ++i) {
    const std::optional<kv::Refusal>& refusal = response->refusals[i];
    std::optional<kv::BatchResponse>& own = responses_[group->writes[i]];
    if (!refusal.has_value()) {
      own.emplace().replies().push_back(std::move(response->replies()[i]));
    } else if (IsFinalRefusal(*refusal)) {
      own.emplace().result = *refusal;
    }
    if (own.has_value()) own->queued = response->queued;
  }
}

Task<void> CommitRound::Send(Group* group) {
  if (group->node.valid() && group->checks.size() + group->writes.size() > 1) {
    co_await SendNodeBatch(group);
    if (group->failed_check.has_value()) co_return;
  }
  std::vector<std::optional<kv::BatchResponse>> checked(group->checks.size());
  std::vector<Task<void>> tasks;
  tasks.reserve(checked.size());
  for (size_t i = 0; i < checked.size(); ++i) {
    tasks.push_back(Route(context_->router, &group->checks[i], &checked[i]));
  }
  co_await RunAll(std::exchange(tasks, {}));
  for (size_t i = 0; i < checked.size(); ++i) {
    group->failed_check = kv::WhyCheckFailed(group->checks[i], *checked[i]);
    if (group->failed_check.has_value()) co_return;
  }
  group->checks.clear();
  for (const size_t i : group->writes) {
    if (responses_[i].has_value()) continue;
    // The record tells what has become of intents.
    const bool maybe_executed = is_exact() && group->maybe_executed;
    tasks.push_back(Route(context_->router, &writes_[i].batch, &responses_[i], maybe_executed));
  }
  co_await RunAll(std::move(tasks));
}

std::optional<kv::Refusal> CommitRound::FailedCheck() const {
  for (const auto& [node, group] : groups_) {
    if (group.failed_check.has_value()) return group.failed_check;
  }
  return std::nullopt;
}

Task<std::optional<kv::Refusal>> CommitRound::CheckAhead() {
  // The checks of this node's own replicas take no round trip, and may save the others their work.
  Group& routed = groups_[kv::NodeId()];
  std::vector<size_t> later = std::exchange(routed.writes, {});
  std::vector<Task<void>> tasks;
  for (auto& [node, group] : groups_) {
    if (group.writes.empty() && !group.checks.empty()) tasks.push_back(Send(&group));
  }
  co_await RunAll(std::move(tasks));
  routed.writes = std::move(later);
  co_return FailedCheck();
}

Task<kv::BatchResponse> CommitRound::Stage() {
  std::vector<Task<void>> tasks;
  for (auto& [node, group] : groups_) {
    if (!group.writes.empty()) tasks.push_back(Send(&group));
  }
  co_await RunAll(std::move(tasks));
  if (auto refusal = FailedCheck()) co_return kv::BatchResponse{.result = *std::move(refusal)};
  if (is_exact()) co_return *std::move(responses_[0]);
  size_t refused = 0;
  co_return JoinResponses(*stage_, writes_, std::move(responses_), &refused);
}

}  // namespace steno::txn
