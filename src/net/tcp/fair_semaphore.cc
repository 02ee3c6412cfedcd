#include "net/tcp/fair_semaphore.h"

#include <utility>

namespace steno::tcp {

Future<bool> FairSemaphore::Acquire(const std::string& peer) {
  const Promise<bool> acquired;
  absl::MutexLock lock(&mu_);
  if (closed_) {
    acquired.Set(false);
  } else if (free_ > 0) {
    --free_;
    acquired.Set(true);
  } else {
    const auto [host, is_new] = by_host_.try_emplace(peer.substr(0, peer.rfind(':')));
    if (is_new) turns_.push_back(host->first);
    host->second.push_back(acquired);
    ++waiting_;
  }
  return acquired.GetFuture();
}

void FairSemaphore::Release() {
  absl::MutexLock lock(&mu_);
  if (turns_.empty()) {
    ++free_;
    return;
  }
  const auto host = by_host_.find(turns_.front());
  turns_.pop_front();
  host->second.front().Set(true);
  host->second.pop_front();
  --waiting_;
  if (host->second.empty()) {
    by_host_.erase(host);
  } else {
    turns_.push_back(host->first);
  }
}

void FairSemaphore::Close() {
  absl::MutexLock lock(&mu_);
  closed_ = true;
  for (const auto& [host, waiters] : by_host_) {
    for (const Promise<bool>& waiter : waiters) waiter.Set(false);
  }
  by_host_.clear();
  turns_.clear();
  waiting_ = 0;
}

size_t FairSemaphore::waiting() const {
  absl::MutexLock lock(&mu_);
  return waiting_;
}

}  // namespace steno::tcp
