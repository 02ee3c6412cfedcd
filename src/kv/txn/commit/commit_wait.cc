#include "kv/txn/commit/commit_wait.h"

#include <algorithm>
#include <optional>

namespace steno::txn {

CommitWait::Step CommitWait::NextStep(kv::Timestamp ts, const Promise<bool>& answered) {
  const std::vector<kv::PeerClock> clocks = estimates_.peers();
  const int64_t now_ns = clock_->clock().MonotonicNs();
  Step step;
  bool expects_answer = false;
  absl::MutexLock lock(&mu_);
  for (const kv::PeerClock& clock : clocks) {
    const int64_t left_us = ts.wall_us() + 1 - clock.wall_us;
    if (left_us <= 0) continue;
    Peer& peer = peers_[clock.node];
    if (ts <= peer.passed) continue;
    step.wait_us = std::max(step.wait_us, left_us);
    if (!peer.is_asked && left_us > clock.round_trip_us && now_ns >= peer.ask_again_ns) {
      peer.is_asked = true;
      step.to_ask.push_back(clock.node);
    }
    expects_answer = expects_answer || peer.is_asked;
  }
  if (expects_answer) waiters_.push_back(answered);
  return step;
}

Task<void> CommitWait::Ask(kv::NodeId node) {
  constexpr int64_t kPauseAfterFailureNs = 1'000'000'000;
  const kv::Timestamp sent = clock_->Latest();
  const std::optional<kv::Timestamp> told = co_await exchange_->ClockOf(node);
  std::vector<Promise<bool>> waiters;
  {
    absl::MutexLock lock(&mu_);
    Peer& peer = peers_[node];
    peer.is_asked = false;
    if (told.has_value() && *told >= sent) {
      peer.passed = *told;
    } else {
      peer.ask_again_ns = clock_->clock().MonotonicNs() + kPauseAfterFailureNs;
    }
    waiters.swap(waiters_);
  }
  for (const Promise<bool>& waiter : waiters) waiter.Set(true);
}

Task<void> CommitWait::Await(kv::Timestamp ts) {
  // Every serving clock has passed `ts` by then. The estimates may not, if this clock steps back.
  const int64_t end_ns = clock_->clock().MonotonicNs() + 2 * clock_->offset_bound_us() * 1000;
  Executor* const executor = co_await CurrentExecutor{};
  while (clock_->clock().MonotonicNs() < end_ns) {
    const Promise<bool> answered;
    const Step step = NextStep(ts, answered);
    if (step.wait_us == 0) break;
    for (const kv::NodeId node : step.to_ask) scope_->Start(executor, Ask(node));
    const int64_t left_ns = std::max<int64_t>(end_ns - clock_->clock().MonotonicNs(), 0);
    const TimerId timer = executor->PostAfter(std::min(step.wait_us * 1000, left_ns),
                                              [answered] { answered.Set(false); });
    if (co_await answered.GetFuture()) executor->CancelTimer(timer);
  }
}

}  // namespace steno::txn
