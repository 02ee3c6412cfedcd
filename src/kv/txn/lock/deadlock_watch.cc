#include "kv/txn/lock/deadlock_watch.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/api/lock_modes.h"

namespace steno::txn {
namespace {

using kv::LockWait;

// Transactions that one search with reservations looks at.
constexpr size_t kReachedMax = 100;

// As a range says it of a circle of its own.
std::string Describe(const std::vector<LockWait>& circle) {
  std::string out;
  for (const LockWait& wait : circle) {
    absl::StrAppend(&out, out.empty() ? "" : "\n", wait.waiter_label, " waits for ",
                    kv::DescribeLock(wait.strength), " on ", kv::keys::PrettyKey(wait.key),
                    "; blocked by ", wait.blocker_label, ".");
  }
  return out;
}

bool SameWaits(const std::vector<LockWait>& a, const std::vector<LockWait>& b) {
  return std::ranges::equal(a, b, [](const LockWait& x, const LockWait& y) {
    return x.waiter == y.waiter && x.blocker == y.blocker && x.key == y.key && x.number == y.number;
  });
}

}  // namespace

std::vector<LockWait> CircleThrough(const kv::TxnId& txn, const std::vector<LockWait>& all) {
  std::map<kv::TxnId, const LockWait*> reached_by;
  std::deque<kv::TxnId> next = {txn};
  while (!next.empty() && !reached_by.contains(txn)) {
    const kv::TxnId waiter = next.front();
    next.pop_front();
    for (const LockWait& wait : all) {
      if (wait.waiter == waiter && reached_by.emplace(wait.blocker, &wait).second) {
        next.push_back(wait.blocker);
      }
    }
  }
  std::vector<LockWait> circle;
  if (!reached_by.contains(txn)) return circle;
  kv::TxnId at = txn;
  do {
    const LockWait* const wait = reached_by.at(at);
    circle.push_back(*wait);
    at = wait->waiter;
  } while (at != txn);
  std::ranges::reverse(circle);
  return circle;
}

void DeadlockWatch::Asks(const kv::TxnId& txn, std::vector<kv::Key> keys, bool holds) {
  bool start = false;
  {
    absl::MutexLock lock(&mu_);
    Asking& asking = asking_[txn];
    asking.number = ++asked_;
    asking.keys = std::move(keys);
    asking.since_ns = clock_->clock().MonotonicNs();
    asking.suspected = holds;
    start = !std::exchange(running_, true);
  }
  if (start) scope_->Spawn(executor_, Run());
}

std::optional<kv::Deadlock> DeadlockWatch::Answered(const kv::TxnId& txn) {
  absl::MutexLock lock(&mu_);
  const auto node = asking_.extract(txn);
  return node.empty() ? std::nullopt : node.mapped().ended;
}

std::vector<kv::Key> DeadlockWatch::Wants(const kv::TxnId& txn) {
  absl::MutexLock lock(&mu_);
  const auto it = asking_.find(txn);
  if (it == asking_.end()) return {};
  it->second.suspected = true;
  return it->second.keys;
}

Task<void> DeadlockWatch::Run() {
  for (;;) {
    co_await Sleep(kIntervalNs);
    const bool has_one = router_->ranges().has_one();
    std::vector<std::tuple<kv::TxnId, uint64_t, std::vector<kv::Key>>> due;
    {
      absl::MutexLock lock(&mu_);
      if (asking_.empty()) {
        running_ = false;
        co_return;
      }
      const int64_t now_ns = clock_->clock().MonotonicNs();
      for (auto& [txn, asking] : asking_) {
        const bool waits = now_ns - asking.since_ns >= kPatienceNs;
        if (has_one || !asking.suspected || !waits || asking.looked_for) continue;
        asking.looked_for = true;
        due.emplace_back(txn, asking.number, asking.keys);
      }
    }
    // A fixed order, for replays.
    std::ranges::sort(due);
    for (auto& [txn, number, keys] : due) {
      scope_->Spawn(executor_, LookFor(txn, number, std::move(keys)));
    }
  }
}

// One look along the waits that begin at a transaction.
class DeadlockWatch::Search {
 public:
  Search(Router* router, hlc::HybridClock* clock, bool with_reservations = false)
      : router_(router), clock_(clock), with_reservations_(with_reservations) {}

  Task<std::vector<LockWait>> FindCircle(kv::TxnId txn, std::vector<kv::Key> keys) {
    reached_.insert(txn);
    co_await AskRanges(txn, std::move(keys));
    for (; !next_.empty() && !IsOver(txn); next_.pop_front()) {
      const kv::TxnId blocker = next_.front();
      kv::WantsRequest question;
      if (with_reservations_) question.inquiry = kv::Inquiry::kStatus;
      std::optional<kv::WantsReply> wants =
          co_await router_->AskGateway(blocker, {}, std::move(question));
      if (!wants.has_value() || wants->keys.empty()) continue;
      co_await AskRanges(blocker, std::move(wants->keys));
    }
    co_return CircleThrough(txn, waits_);
  }

 private:
  // A wait for a reservation ends by itself, so only that search may give up.
  bool IsOver(const kv::TxnId& txn) const {
    if (with_reservations_) return reached_.size() > kReachedMax;
    return blockers_.contains(txn);
  }

  Task<void> AskRanges(kv::TxnId waiter, std::vector<kv::Key> wanted) {
    const std::vector<kv::Key> places = router_->ranges().OneInEachRange(wanted);
    for (const kv::Key& place : places) co_await AskRange(waiter, place);
  }

  Task<void> AskRange(kv::TxnId waiter, kv::Key place) {
    kv::Request request = kv::WaitsRequest{std::move(place), with_reservations_};
    const std::optional<kv::Reply> reply =
        co_await router_->Ask(waiter, clock_->Now(), std::move(request));
    const auto* there = reply.has_value() ? std::get_if<kv::WaitsReply>(&*reply) : nullptr;
    if (there == nullptr) co_return;
    waits_.insert(waits_.end(), there->waits.begin(), there->waits.end());
    for (const LockWait& wait : there->waits) {
      const bool waits_here = std::ranges::any_of(
          there->waits, [&wait](const LockWait& other) { return other.waiter == wait.blocker; });
      blockers_.insert(wait.blocker);
      if (!waits_here && reached_.insert(wait.blocker).second) next_.push_back(wait.blocker);
    }
  }

  Router* const router_;
  hlc::HybridClock* const clock_;
  const bool with_reservations_;
  std::vector<LockWait> waits_;
  std::set<kv::TxnId> reached_;
  std::set<kv::TxnId> blockers_;  // of all waits_
  std::deque<kv::TxnId> next_;
};

Task<std::vector<LockWait>> DeadlockWatch::FindCycleWithReservations(kv::TxnId txn, kv::Key key) {
  Search search(router_, clock_, /*with_reservations=*/true);
  std::vector<kv::Key> keys;
  keys.push_back(std::move(key));
  co_return co_await search.FindCircle(txn, std::move(keys));
}

Task<void> DeadlockWatch::LookFor(kv::TxnId txn, uint64_t number, std::vector<kv::Key> keys) {
  Search search(router_, clock_);
  const std::vector<LockWait> circle = co_await search.FindCircle(txn, keys);
  std::optional<kv::Deadlock> deadlock;
  if (!circle.empty()) {
    const kv::TxnId victim =
        std::ranges::max(circle, {}, [](const LockWait& wait) { return wait.waiter; }).waiter;
    if (victim == txn) {
      Search again(router_, clock_);
      if (SameWaits(circle, co_await again.FindCircle(txn, keys))) {
        deadlock = kv::Deadlock{circle[0].key, Describe(circle)};
      }
    } else {
      (void)co_await router_->AskGateway(victim);
    }
  }
  {
    absl::MutexLock lock(&mu_);
    const auto it = asking_.find(txn);
    // What it waited for has come, and it may have asked for more.
    if (it == asking_.end() || it->second.number != number) co_return;
    it->second.looked_for = false;
    if (!deadlock.has_value()) co_return;
    it->second.ended = std::move(deadlock);
  }
  // What waits is refused, as its transaction has ended there.
  kv::BatchRequest batch;
  batch.txn = {.id = txn, .read_ts = clock_->Now(), .label = "deadlock"};
  kv::RollbackRequest rollback;
  for (const kv::Key& key : keys) rollback.locks.push_back(kv::Span::Point(key));
  batch.requests.emplace_back(std::move(rollback));
  (void)co_await router_->Send(batch);
}

}  // namespace steno::txn
