// OpenReads: the lowest time at which a transaction of this gateway reads, now or later. Whoever
// collects old versions asks for it (kv/store/gc_horizon.h), so that none is taken from under a
// long transaction.
//
//   Begin ─► a Pin at the clock's time, until it is destroyed        From() ─► the oldest pin's
//   time,
//                                                                              else the clock's
//
// A transaction may move on to a later time; its pin stays where it began. Times are taken under
// the lock, so pins stand in their order and the oldest is the first. Thread-safe.
#pragma once

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"

namespace steno::txn {

class OpenReads {
 public:
  class Pin {
   public:
    Pin() = default;
    Pin(const Pin&) = delete;
    Pin& operator=(const Pin&) = delete;
    ~Pin() {
      if (reads_ != nullptr) reads_->End(at_);
    }

   private:
    friend class OpenReads;
    OpenReads* reads_ = nullptr;
    std::list<hlc::Timestamp>::iterator at_;
  };

  // The clock outlives it, as it does the pins.
  explicit OpenReads(hlc::HybridClock* clock) : clock_(clock) {}

  // The time at which to read. REQUIRES: `pin` is a new one.
  hlc::Timestamp Begin(Pin* pin) {
    absl::MutexLock lock(&mu_);
    pin->reads_ = this;
    pin->at_ = pins_.insert(pins_.end(), clock_->Now());
    return *pin->at_;
  }
  // The same for a reader that has chosen its time.
  void BeginAt(hlc::Timestamp ts, Pin* pin) {
    absl::MutexLock lock(&mu_);
    ts = std::min(ts, clock_->Now());
    pin->reads_ = this;
    pin->at_ = pins_.insert(std::ranges::upper_bound(pins_, ts), ts);
  }
  hlc::Timestamp From() {
    absl::MutexLock lock(&mu_);
    return pins_.empty() ? clock_->Now() : pins_.front();
  }

 private:
  void End(std::list<hlc::Timestamp>::iterator at) {
    absl::MutexLock lock(&mu_);
    pins_.erase(at);
  }

  hlc::HybridClock* const clock_;
  absl::Mutex mu_;
  std::list<hlc::Timestamp> pins_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
