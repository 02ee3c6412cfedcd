#include "kv/concurrency/deadlock.h"

#include <algorithm>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "kv/api/keys.h"
#include "kv/api/lock_modes.h"

namespace steno::concurrency {
namespace {

bool SomebodyWaitsFor(const LockTxn& txn) {
  if (txn.waits.size() > 1) return true;  // others may stand behind its other waits
  return std::any_of(txn.held.begin(), txn.held.end(),
                     [](const KeyLocks* key) { return !key->queue.empty(); });
}

}  // namespace

void DeadlockDetector::Reach(const LockTxn* txn, const LockWaiter* from) {
  if (txn == target_) {
    closing_ = from;
    return;
  }
  if (txn->search == search_) return;
  txn->search = search_;
  txn->reached_from = from;
  stack_.push_back(txn);
}

void DeadlockDetector::Follow(const LockWaiter& waiter) {
  const KeyLocks& key = *waiter.key;
  if (key.search != search_) {
    key.search = search_;
    key.followed_below.fill(key.queue.empty() ? 0 : key.queue.front()->place);
  }
  for (const LockHolder& holder : key.holders) {
    if (holder.txn != waiter.txn && kv::LocksConflict(holder.held, waiter.strength)) {
      Reach(holder.txn, &waiter);
    }
  }
  // Waiters of one mode have the same blockers up to their place. Few wait for a table.
  int64_t all_of_table = key.queue.empty() ? 0 : key.queue.front()->place;
  const auto mode =
      static_cast<size_t>(std::ranges::find(kv::kRowModes, waiter.strength) - kv::kRowModes);
  int64_t& followed = kv::IsOfTable(waiter.strength) ? all_of_table : key.followed_below[mode];
  auto it = std::lower_bound(key.queue.begin(), key.queue.end(), followed,
                             [](const LockWaiter* w, int64_t place) { return w->place < place; });
  int64_t all_up_to = waiter.place;
  for (; it != key.queue.end() && (*it)->place < waiter.place && closing_ == nullptr; ++it) {
    if ((*it)->txn == waiter.txn) {
      // Another request of the same transaction. Somebody between the two may wait for it, which
      // matters if that closes the cycle.
      if (waiter.txn == target_) all_up_to = std::min(all_up_to, (*it)->place);
    } else if (kv::LocksConflict((*it)->strength, waiter.strength)) {
      Reach((*it)->txn, &waiter);
    }
  }
  followed = std::max(followed, all_up_to);
}

std::vector<const LockWaiter*> DeadlockDetector::FindCycle(const LockWaiter& waiter) {
  if (!SomebodyWaitsFor(*waiter.txn)) return {};
  ++search_;
  target_ = waiter.txn;
  closing_ = nullptr;
  stack_.clear();
  Follow(waiter);
  while (!stack_.empty() && closing_ == nullptr) {
    const LockTxn* txn = stack_.back();
    stack_.pop_back();
    for (const LockWaiter* wait : txn->waits) {
      if (closing_ == nullptr) Follow(*wait);
    }
  }
  std::vector<const LockWaiter*> cycle;
  for (const LockWaiter* at = closing_; at != nullptr;
       at = at->txn == target_ ? nullptr : at->txn->reached_from) {
    cycle.push_back(at);
  }
  std::reverse(cycle.begin(), cycle.end());
  return cycle;
}

std::vector<DeadlockDetector::Edge> DeadlockDetector::FindWaysOut(const LockTxn& txn) {
  ++search_;
  target_ = nullptr;
  closing_ = nullptr;
  stack_.clear();
  Reach(&txn, nullptr);
  std::vector<Edge> edges;
  absl::flat_hash_set<const LockTxn*> told;
  while (!stack_.empty()) {
    const LockTxn* const at = stack_.back();
    stack_.pop_back();
    for (const LockWaiter* wait : at->waits) Follow(*wait);
    if (!at->waits.empty()) continue;
    for (const LockTxn* to = at; to->reached_from != nullptr && told.insert(to).second;
         to = to->reached_from->txn) {
      edges.push_back({to->reached_from, to});
    }
  }
  return edges;
}

std::string DescribeCycle(const std::vector<const LockWaiter*>& cycle) {
  std::string out;
  for (size_t i = 0; i < cycle.size(); ++i) {
    const LockWaiter& wait = *cycle[i];
    absl::StrAppend(&out, i == 0 ? "" : "\n", wait.txn->label, " waits for ",
                    kv::DescribeLock(wait.strength), " on ", kv::keys::PrettyKey(wait.key->key),
                    "; blocked by ", cycle[(i + 1) % cycle.size()]->txn->label, ".");
  }
  return out;
}

}  // namespace steno::concurrency
