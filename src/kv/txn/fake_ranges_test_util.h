// The ranges of a FakeCluster, with the state of their leaseholders: clocks and locks.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "kv/hlc/hybrid_clock.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::txn {

class FakeRanges {
 public:
  struct Range {
    kv::RangeId id;
    uint64_t generation = 0;
    std::unique_ptr<hlc::HybridClock> hlc;
    kv::Timestamp lease_began;
  };

  FakeRanges(const Clock* clock, int64_t max_offset_us) : max_offset_us_(max_offset_us) {
    Range& first = ranges_[""];
    first.id = kv::RangeId(1);
    first.hlc = std::make_unique<hlc::HybridClock>(clock, max_offset_us);
  }

  std::map<kv::Key, kv::TxnMeta> locks;  // exclusive ones only
  size_t size() const { return ranges_.size(); }

  // Makes a range begin there, whose leaseholder has that clock.
  void Split(const kv::Key& key, const Clock* clock) {
    const auto left = std::prev(ranges_.upper_bound(key));
    if (left->first == key) return;
    Range right;
    right.id = kv::RangeId(ranges_.size() + 1);
    right.generation = left->second.generation = ++generation_;
    right.hlc = std::make_unique<hlc::HybridClock>(clock, max_offset_us_);
    right.hlc->Forward(left->second.hlc->Latest());
    right.lease_began = right.hlc->Latest();
    // The right half begins without locks, and the requests that wait there wake up.
    const auto next = std::next(left);
    const auto moves = [&](const kv::Key& k) {
      return k >= key && (next == ranges_.end() || k < next->first);
    };
    std::erase_if(locks, [&](const auto& lock) { return moves(lock.first); });
    for (auto& [k, waiters] : waiters_) {
      if (!moves(k)) continue;
      for (const Waiter& waiter : std::exchange(waiters, {})) waiter.turn.Set(true);
    }
    ranges_[key] = std::move(right);
  }

  // All leases change, and locks are lost with them.
  void LoseLocks() {
    locks.clear();
    for (auto& [start, range] : ranges_) range.lease_began = range.hlc->Now();
  }

  // Its gateway is silent for so long that all ranges end it.
  void EndSilent(const kv::TxnId& txn) {
    for (const auto& [start, range] : ranges_) EndTxn(range.id, txn);
  }

  std::map<kv::Key, Range>::iterator RangeOf(const kv::Key& key) {
    return std::prev(ranges_.upper_bound(key));
  }
  std::map<kv::Key, Range>::iterator FindRange(kv::RangeId id) {
    return std::ranges::find_if(ranges_, [id](const auto& r) { return r.second.id == id; });
  }
  hlc::HybridClock& ClockOf(kv::RangeId id) { return *FindRange(id)->second.hlc; }

  std::optional<kv::Refusal> WrongRange(const kv::BatchRequest& request) {
    const auto range = FindRange(request.range);
    const auto next = std::next(range);
    bool wrong = false;
    kv::VisitSpans(request, [&](kv::KeyView start, kv::KeyView end) {
      wrong = wrong || start < range->first ||
              (next != ranges_.end() && (start >= next->first || end > next->first));
    });
    if (!wrong) return std::nullopt;
    kv::WrongRange refusal;
    for (auto it = ranges_.begin(); it != ranges_.end(); ++it) {
      const kv::Key end =
          std::next(it) == ranges_.end() ? kv::keys::kGlobalMax : std::next(it)->first;
      refusal.ranges.push_back({.id = it->second.id,
                                .span = {it->first, end},
                                .replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)},
                                .leaseholder = {},
                                .generation = it->second.generation});
    }
    return refusal;
  }

  // The key to wait for, if a lock is held by another; takes all locks otherwise.
  std::optional<kv::Key> TakeLocks(const kv::BatchRequest& batch) {
    for (const kv::Request& request : batch.requests) {
      const auto* get = std::get_if<kv::GetRequest>(&request);
      if (get == nullptr || get->lock == kv::LockStrength::kNone) continue;
      const auto [it, mine] = locks.try_emplace(get->key, batch.txn);
      if (mine || it->second.id == batch.txn.id) continue;
      if (get->wait == kv::WaitPolicy::kBlock) return get->key;
    }
    return std::nullopt;
  }
  // Returns false if the transaction has ended meanwhile.
  Future<bool> AwaitLock(const kv::Key& key, const kv::TxnId& txn) {
    const Promise<bool> turn;
    waiters_[key].push_back({txn, turn});
    return turn.GetFuture();
  }
  void EndTxn(kv::RangeId range, const kv::TxnId& txn) {
    for (auto& [key, waiters] : waiters_) {
      if (RangeOf(key)->second.id != range) continue;
      std::erase_if(waiters, [&](const Waiter& waiter) {
        if (waiter.txn != txn) return false;
        waiter.turn.Set(false);
        return true;
      });
    }
    for (auto it = locks.begin(); it != locks.end();) {
      if (it->second.id != txn || RangeOf(it->first)->second.id != range) {
        ++it;
        continue;
      }
      for (const Waiter& waiter : std::exchange(waiters_[it->first], {})) waiter.turn.Set(true);
      it = locks.erase(it);
    }
  }

 private:
  struct Waiter {
    kv::TxnId txn;
    Promise<bool> turn;  // false: the transaction has ended
  };

  const int64_t max_offset_us_;
  std::map<kv::Key, Range> ranges_;  // by first key
  uint64_t generation_ = 0;
  std::map<kv::Key, std::vector<Waiter>> waiters_;
};

}  // namespace steno::txn
