#include "kv/concurrency/reservation_table.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace steno::concurrency {
namespace {

// The times come from another node.
int64_t BoundedReservationNs(int64_t us) {
  constexpr int64_t kLongestUs = 10'000'000;
  return std::clamp<int64_t>(us, 0, kLongestUs) * 1000;
}

}  // namespace

bool ReservationTable::Conflict(const Claim& a, const Claim& b) {
  if (a.txn == b.txn) return false;
  for (const Span& one : a.spans) {
    const auto overlaps = [&one](const Span& other) { return one.Overlaps(other); };
    if (std::ranges::any_of(b.spans, overlaps)) return true;
  }
  return false;
}

bool ReservationTable::IsBlocked(Claims::const_iterator waiter, int64_t now_ns) const {
  const auto conflicts = [&](const Claim& other) { return Conflict(*waiter, other); };
  const auto holds = [&](const Claim& other) {
    return other.until_ns > now_ns && conflicts(other);
  };
  if (std::ranges::any_of(holders_, holds)) return true;
  // A holder goes first, because those in the queue may be waiting for it.
  if (std::ranges::find(holders_, waiter->txn, &Claim::txn) != holders_.end()) return false;
  return std::any_of(waiters_.begin(), waiter, conflicts);
}

bool ReservationTable::ClosesCycle(const Claim& waiter) const {
  std::set<TxnId> reached;
  std::vector<TxnId> open;
  const auto reach = [&](const TxnId& txn) {
    if (reached.insert(txn).second) open.push_back(txn);
  };
  const auto reach_holders = [&](const Claim& claim) {
    for (const Claim& holder : holders_) {
      if (Conflict(claim, holder)) reach(holder.txn);
    }
  };
  reach_holders(waiter);
  while (!open.empty() && !reached.contains(waiter.txn)) {
    const TxnId txn = open.back();
    open.pop_back();
    for (const kv::LockWait& wait : lock_waits_(txn)) reach(wait.blocker);
    for (const Claim& claim : waiters_) {
      if (claim.txn == txn) reach_holders(claim);
    }
  }
  return reached.contains(waiter.txn);
}

void ReservationTable::Grant(Claims::iterator waiter, int64_t now_ns) {
  waiter->until_ns = now_ns + waiter->hold_ns;
  holders_.splice(holders_.end(), waiters_, waiter);
}

void ReservationTable::GrantFree(int64_t now_ns, std::vector<Woken>* resumed) {
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const auto waiter = next++;
    if (IsBlocked(waiter, now_ns)) continue;
    resumed->push_back(waiter->woken());
    Grant(waiter, now_ns);
  }
}

bool ReservationTable::Reserve(RequestId id, const TxnId& txn, const kv::ReserveRequest& request,
                               int64_t now_ns) {
  if (holders_.size() + waiters_.size() >= kClaimsMax) return true;
  const auto waiter = waiters_.insert(
      waiters_.end(), {id, txn, request.spans, BoundedReservationNs(request.hold_us),
                       now_ns + BoundedReservationNs(request.patience_us)});
  if (!IsBlocked(waiter, now_ns)) {
    Grant(waiter, now_ns);
    return true;
  }
  if (waiter->until_ns > now_ns && !ClosesCycle(*waiter)) return false;
  waiters_.erase(waiter);
  return true;
}

std::vector<ReservationTable::Woken> ReservationTable::Release(const TxnId& txn, int64_t now_ns) {
  std::vector<Woken> resumed;
  for (const Claim& waiter : waiters_) {
    if (waiter.txn == txn) resumed.push_back(waiter.woken());
  }
  const auto is_own = [&txn](const Claim& claim) { return claim.txn == txn; };
  if (holders_.remove_if(is_own) + waiters_.remove_if(is_own) > 0) GrantFree(now_ns, &resumed);
  return resumed;
}

std::vector<ReservationTable::Woken> ReservationTable::Tick(int64_t now_ns) {
  std::vector<Woken> resumed;
  holders_.remove_if([now_ns](const Claim& holder) { return holder.until_ns <= now_ns; });
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const auto waiter = next++;
    if (waiter->until_ns > now_ns && !ClosesCycle(*waiter)) continue;
    resumed.push_back(waiter->woken());
    waiters_.erase(waiter);
  }
  GrantFree(now_ns, &resumed);
  return resumed;
}

std::vector<ReservationTable::Woken> ReservationTable::Clear() {
  std::vector<Woken> resumed;
  for (const Claim& waiter : std::exchange(waiters_, {})) resumed.push_back(waiter.woken());
  holders_.clear();
  return resumed;
}

void ReservationTable::NoteWrites(const std::vector<kv::Write>& writes) {
  for (Claim& waiter : waiters_) {
    for (const Span& span : waiter.spans) {
      // Gateways send writes in key order.
      const auto first = std::ranges::lower_bound(writes, span.start, {}, &kv::Write::key);
      if (first != writes.end() && span.Contains(first->key)) waiter.saw_write = true;
    }
  }
}

}  // namespace steno::concurrency
