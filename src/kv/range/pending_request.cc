#include "kv/range/pending_request.h"

#include <utility>

namespace steno::range {

void ParkedRequests::Park(kv::Key key, std::unique_ptr<PendingRequest> pending) {
  parked_.emplace(std::move(key), std::move(pending));
}

void ParkedRequests::Wake(const kv::Key& key) {
  const auto [begin, end] = parked_.equal_range(key);
  for (auto it = begin; it != end; ++it) woken_.push_back(std::move(it->second));
  parked_.erase(begin, end);
}

void ParkedRequests::WakeDue(int64_t now_ns) {
  for (auto it = parked_.begin(); it != parked_.end();) {
    if (it->second->look_again_ns > now_ns) {
      ++it;
      continue;
    }
    woken_.push_back(std::move(it->second));
    it = parked_.erase(it);
  }
}

std::unique_ptr<PendingRequest> ParkedRequests::TakeWoken() {
  std::unique_ptr<PendingRequest> first = std::move(woken_.front());
  woken_.pop_front();
  return first;
}

std::vector<std::unique_ptr<PendingRequest>> ParkedRequests::TakeParkedOf(const kv::TxnId& txn) {
  std::vector<std::unique_ptr<PendingRequest>> taken;
  for (auto it = parked_.begin(); it != parked_.end();) {
    if (it->second->request.txn.id != txn) {
      ++it;
      continue;
    }
    taken.push_back(std::move(it->second));
    it = parked_.erase(it);
  }
  return taken;
}

}  // namespace steno::range
