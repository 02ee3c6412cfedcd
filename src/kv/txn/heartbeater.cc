#include "kv/txn/heartbeater.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "kv/api/limits.h"

namespace steno::txn {

void Heartbeater::Touch(const kv::TxnMeta& txn, const std::vector<kv::Key>& keys) {
  bool start = false;
  {
    absl::MutexLock lock(&mu_);
    auto [it, added] = txns_.try_emplace(txn.id);
    // A later request does not replace a heartbeat: it may reach only some ranges with locks.
    if (added) {
      it->second.meta = txn;
      it->second.last_ns = clock_->MonotonicNs();
    }
    for (const kv::Key& key : keys) it->second.locks.Add(kv::Span::Point(key));
    start = !std::exchange(running_, true);
  }
  if (start) scope_->Spawn(executor_, Run());
}

std::vector<kv::Span> Heartbeater::Forget(const kv::TxnId& txn) {
  const bool has_one = router_->ranges().has_one();
  absl::MutexLock lock(&mu_);
  const auto node = txns_.extract(txn);
  return has_one || node.empty() ? std::vector<kv::Span>() : node.mapped().locks.ToSpans();
}

bool Heartbeater::WasSilent(const kv::TxnId& txn) const {
  // They are remembered for longer than that after they were ended.
  constexpr int64_t kSilenceNs = kTxnAbortedMemoryMs / 2 * 1'000'000;
  absl::MutexLock lock(&mu_);
  const auto it = txns_.find(txn);
  if (it == txns_.end()) return false;
  const int64_t now = clock_->MonotonicNs() - it->second.last_ns;
  return std::max(now, it->second.longest_silence_ns) > kSilenceNs;
}

int64_t Heartbeater::size() const {
  absl::MutexLock lock(&mu_);
  return static_cast<int64_t>(txns_.size());
}

Task<void> Heartbeater::Run() {
  for (;;) {
    co_await Sleep(kHeartbeatIntervalNs);
    const bool has_one = router_->ranges().has_one();
    std::vector<std::pair<kv::TxnMeta, std::vector<kv::Span>>> due;
    {
      absl::MutexLock lock(&mu_);
      if (txns_.empty()) {
        running_ = false;
        co_return;
      }
      const int64_t now_ns = clock_->MonotonicNs();
      for (auto& [id, txn] : txns_) {
        if (now_ns < txn.awaited_until_ns || now_ns - txn.last_ns < kHeartbeatIntervalNs) continue;
        txn.awaited_until_ns = now_ns + kAwaitNs;
        due.emplace_back(txn.meta, has_one ? std::vector<kv::Span>() : txn.locks.ToSpans());
      }
    }
    // A fixed order, for replays.
    std::sort(due.begin(), due.end(),
              [](const auto& a, const auto& b) { return a.first.id < b.first.id; });
    for (auto& [meta, locks] : due) {
      scope_->Spawn(executor_, Beat(std::move(meta), std::move(locks)));
    }
  }
}

Task<void> Heartbeater::Beat(kv::TxnMeta meta, std::vector<kv::Span> locks) {
  const kv::TxnId id = meta.id;
  kv::BatchRequest batch;
  batch.txn = std::move(meta);
  batch.requests.emplace_back(kv::HeartbeatRequest{.locks = std::move(locks)});
  const RoutedResponse response = co_await router_->Send(batch);
  absl::MutexLock lock(&mu_);
  const auto it = txns_.find(id);
  if (it == txns_.end()) co_return;
  it->second.awaited_until_ns = 0;
  if (!response.ok()) co_return;
  Vouched& txn = it->second;
  const int64_t now_ns = clock_->MonotonicNs();
  txn.longest_silence_ns = std::max(txn.longest_silence_ns, now_ns - txn.last_ns);
  txn.last_ns = now_ns;
}

}  // namespace steno::txn
