// OpenReads: the lowest time at which a transaction of this gateway reads, now or later. Whoever
// collects old versions asks for it (kv/store/policies/gc_horizon.h), so that none is taken from
// under a long transaction.
//
// Begin adds a Pin at the clock's time. It lasts until it is destroyed or its Owner ends. From()
// returns the time of the oldest pin, or else the clock's.
//
// A transaction may move on to a later time; its pin stays where it began. Times are taken under
// the lock, so pins stand in their order and the oldest is the first. Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <list>
#include <optional>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/container/inlined_vector.h"
#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"

namespace steno::txn {

class OpenReads {
 public:
  class Owner;
  struct Read {
    hlc::Timestamp ts;
    bool may_write = true;
  };

  class Pin {
   public:
    Pin() = default;
    Pin(const Pin&) = delete;
    Pin& operator=(const Pin&) = delete;
    ~Pin() {
      if (OpenReads* const reads = reads_.load()) reads->Release(this);
    }

   private:
    friend class OpenReads;
    std::atomic<OpenReads*> reads_ = nullptr;  // null if it pins nothing
    Owner* owner_ = nullptr;
    std::list<Read>::iterator at_;
  };

  // The pins of one transaction. Pass it to End before it is destroyed, unless it outlives them.
  class Owner {
   public:
    explicit Owner(bool may_write = true) : may_write_(may_write) {}

   private:
    friend class OpenReads;
    absl::InlinedVector<Pin*, 2> pins_;
    const bool may_write_;
    bool ended_ = false;
  };

  // The clock outlives it, as it does the pins.
  explicit OpenReads(hlc::HybridClock* clock) : clock_(clock) {}

  // The time at which to read. REQUIRES: `pin` is a new one.
  hlc::Timestamp Begin(Owner* owner, Pin* pin) {
    absl::MutexLock lock(&mu_);
    const hlc::Timestamp now = clock_->Now();
    Add(pins_.end(), now, owner, pin);
    return now;
  }
  // The same for a reader that has chosen its time.
  void BeginAt(hlc::Timestamp ts, Owner* owner, Pin* pin) {
    absl::MutexLock lock(&mu_);
    ts = std::min(ts, clock_->Now());
    Add(std::ranges::upper_bound(pins_, ts, {}, &Read::ts), ts, owner, pin);
  }
  // Releases the owner's pins. Those that it begins later pin nothing.
  void End(Owner* owner) {
    absl::MutexLock lock(&mu_);
    owner->ended_ = true;
    while (!owner->pins_.empty()) Remove(owner->pins_.back());
  }
  hlc::Timestamp From() {
    absl::MutexLock lock(&mu_);
    return pins_.empty() ? clock_->Now() : pins_.front().ts;
  }
  // As From(), but without read-only transactions. Bulk writes have their transaction's read time.
  hlc::Timestamp WritersFrom() {
    absl::MutexLock lock(&mu_);
    const auto oldest = std::ranges::find_if(pins_, &Read::may_write);
    return oldest == pins_.end() ? clock_->Now() : oldest->ts;
  }

 private:
  void Add(std::list<Read>::iterator before, hlc::Timestamp ts, Owner* owner, Pin* pin)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
    if (owner->ended_) return;
    owner->pins_.push_back(pin);
    pin->owner_ = owner;
    pin->at_ = pins_.insert(before, Read{ts, owner->may_write_});
    pin->reads_ = this;
  }
  void Remove(Pin* pin) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
    pins_.erase(pin->at_);
    pin->owner_->pins_.erase(std::ranges::find(pin->owner_->pins_, pin));
    pin->reads_ = nullptr;  // last, because another thread may then destroy the pin
  }
  void Release(Pin* pin) {
    absl::MutexLock lock(&mu_);
    if (pin->reads_ != nullptr) Remove(pin);
  }

  hlc::HybridClock* const clock_;
  absl::Mutex mu_;
  std::list<Read> pins_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
