// ClusterClock: the larger of the machine's wall clock and a floor (ADR 38).
//
// Stored timestamps cannot move back. If the clocks of a cluster fall far behind them, its nodes
// continue from the time that they have reached. That floor follows the monotonic clock, a little
// slower, so it never gains on real time, and correct clocks catch up with it.
//
// Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "runtime/clock.h"

namespace steno::hlc {

class ClusterClock final : public Clock {
 public:
  // The floor loses one part in so many, which is more than a monotonic clock may drift.
  static constexpr int64_t kLossDivisor = 16;

  // The monotonic clock at that pace.
  static int64_t PacedUs(int64_t monotonic_ns) {
    const int64_t us = monotonic_ns / 1000;
    return us - us / kLossDivisor;
  }

  // `machine` outlives this.
  explicit ClusterClock(const Clock* machine) : machine_(machine) {}

  int64_t MonotonicNs() const override { return machine_->MonotonicNs(); }
  int64_t WallUs() const override { return std::max(MachineUs(), FloorUs()); }
  int64_t MachineUs() const { return machine_->WallUs(); }
  // 0 if there is none.
  int64_t FloorUs() const {
    const int64_t base_us = floor_base_us_.load(std::memory_order_acquire);
    return base_us == kNoFloor ? 0 : base_us + PacedUs(MonotonicNs());
  }
  // By how much this clock is ahead of the machine's.
  int64_t LeadUs() const { return std::max<int64_t>(FloorUs() - MachineUs(), 0); }
  // How long a timer must run for this clock to advance by `us`.
  int64_t TimerUsFor(int64_t us) const {
    return LeadUs() == 0 ? us : us + us / (kLossDivisor - 1) + 1;
  }

  // Never lowers it. REQUIRES: a trusted clock has shown `floor_us`, or leased that time.
  void RaiseFloor(int64_t floor_us) {
    const int64_t base_us = floor_us - PacedUs(MonotonicNs());
    int64_t current = floor_base_us_.load(std::memory_order_relaxed);
    while (current < base_us && !floor_base_us_.compare_exchange_weak(current, base_us)) {
    }
  }

 private:
  static constexpr int64_t kNoFloor = INT64_MIN;

  const Clock* const machine_;
  std::atomic<int64_t> floor_base_us_ = kNoFloor;
};

}  // namespace steno::hlc
