#include "kv/txn/commit/clock_exchange.h"

#include <algorithm>

#include "kv/txn/txn_ids.h"

namespace steno::txn {

void ClockExchange::Announce() {
  if (!peers_) return;
  const std::vector<kv::NodeId> peers = peers_();
  const kv::Timestamp now = clock_->Now();
  {
    absl::MutexLock lock(&mu_);
    announced_ = std::max(announced_, now);
    if (peers.empty()) OnAllPast(now);
  }
  const auto round = std::make_shared<Round>(Round{.missing = peers.size(), .lowest = now});
  for (const kv::NodeId peer : peers) scope_->Start(executor_, Ask(peer, round));
}

Task<std::optional<kv::Timestamp>> ClockExchange::ClockOf(kv::NodeId peer) {
  kv::BatchRequest batch{.txn = {.id = kNoTxn}};
  batch.requests.emplace_back(kv::WantsRequest{});
  const std::optional<kv::BatchResponse> response =
      co_await router_->AskOnce(peer, std::move(batch), clock_->max_offset_us() * 1000);
  if (!response.has_value() || !response->ok()) co_return std::nullopt;
  co_return response->observed_now;
}

Task<void> ClockExchange::Ask(kv::NodeId peer, std::shared_ptr<Round> round) {
  const std::optional<kv::Timestamp> clock = co_await ClockOf(peer);
  if (!clock.has_value()) co_return;
  absl::MutexLock lock(&mu_);
  round->lowest = std::min(round->lowest, *clock);
  if (--round->missing == 0) OnAllPast(round->lowest);
}

Task<void> ClockExchange::AddToPoll(kv::NodeId peer, std::shared_ptr<Poll> poll) {
  const std::optional<kv::Timestamp> clock = co_await ClockOf(peer);
  if (!clock.has_value() || clock->empty()) {
    poll->complete.Set(false);
    co_return;
  }
  absl::MutexLock lock(&mu_);
  poll->highest = std::max(poll->highest, *clock);
  if (--poll->missing == 0) poll->complete.Set(true);
}

Task<std::optional<kv::Timestamp>> ClockExchange::Highest() {
  if (!peers_ || !all_answer_()) co_return std::nullopt;
  const std::vector<kv::NodeId> peers = peers_();
  if (peers.empty()) co_return clock_->Now();
  const auto poll = std::make_shared<Poll>();
  poll->missing = peers.size();
  Executor* const executor = co_await CurrentExecutor{};
  for (const kv::NodeId peer : peers) scope_->Start(executor, AddToPoll(peer, poll));
  const bool complete = co_await poll->complete.GetFuture();
  // The replies have moved this clock, except those of a node whose clock is out of bounds. Its
  // time must not spread.
  const kv::Timestamp now = clock_->Now();
  if (!complete || now < poll->highest) co_return std::nullopt;
  co_return now;
}

void ClockExchange::OnAllPast(kv::Timestamp ts) {
  all_past_ = std::max(all_past_, ts);
  while (!waiters_.empty() && waiters_.begin()->first <= all_past_) {
    waiters_.extract(waiters_.begin()).mapped().Set(true);
  }
}

Task<void> ClockExchange::AwaitPast(kv::Timestamp ts) {
  // If the clock refuses the time, no round reaches it, and the wait below does.
  clock_->Update(ts).IgnoreError();
  const Promise<bool> past;
  bool announced = false;
  {
    absl::MutexLock lock(&mu_);
    if (ts <= all_past_) co_return;
    waiters_.emplace(ts, past);
    announced = ts <= announced_;
  }
  if (!announced) Announce();
  // `ts` is within the bound of some serving clock, even if this one has stepped back since.
  const int64_t bound_us = clock_->offset_bound_us();
  // The bound holds for the wall clock, which timestamps may keep ahead of.
  const int64_t own_us = std::min(clock_->TrustedUs(), clock_->clock().WallUs());
  const int64_t ahead_us = std::min(ts.wall_us() - own_us, bound_us);
  const int64_t wait_us = clock_->clock().TimerUsFor(ahead_us + bound_us + 1);
  // A lease renewal must not wait for the executor of statements.
  Executor* const executor = co_await CurrentExecutor{};
  const TimerId timer =
      executor->PostAfter(std::max<int64_t>(wait_us, 0) * 1000, [past] { past.Set(false); });
  if (co_await past.GetFuture()) {
    executor->CancelTimer(timer);
    co_return;
  }
  absl::MutexLock lock(&mu_);
  OnAllPast(ts);
}

}  // namespace steno::txn
