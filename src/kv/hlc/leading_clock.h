// LeadingClock: the machine's clock plus a lead that shrinks to nothing (ADR 31).
//
// Stored timestamps cannot move back. If the clocks of a cluster were ahead together, its nodes go
// on from the time that they have reached, at 31/32 of the speed of their corrected clocks, until
// these have caught up. So a lead is described by the time at which it ends: nodes whose machines
// agree compute the same time from it, and of two leads the later one is always the larger.
//
// Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "kv/hlc/timestamp.h"
#include "runtime/clock.h"

namespace steno::hlc {

class LeadingClock final : public Clock {
 public:
  // A lead lasts this many times as long as it is large. The slower pace stays within the drift
  // that ClockMonitor allows.
  static constexpr int64_t kDurationFactor = 32;
  // A later end would lead beyond the range of timestamps.
  static constexpr int64_t kEndUsMax = Timestamp::Max().wall_us() * kDurationFactor;

  // `machine` outlives this.
  explicit LeadingClock(const Clock* machine) : machine_(machine) {}

  int64_t MonotonicNs() const override { return machine_->MonotonicNs(); }
  int64_t WallUs() const override { return FromMachineUs(machine_->WallUs()); }
  int64_t MachineUs() const { return machine_->WallUs(); }
  int64_t LeadUs() const { return LeadAtUs(machine_->WallUs()); }

  // What this clock shows when the machine's shows `machine_us`, and the reverse.
  int64_t FromMachineUs(int64_t machine_us) const { return machine_us + LeadAtUs(machine_us); }
  int64_t ToMachineUs(int64_t wall_us) const {
    return wall_us - std::max<int64_t>(end_us() - wall_us, 0) / (kDurationFactor - 1);
  }

  // 0 if there never was a lead.
  int64_t end_us() const { return end_us_.load(std::memory_order_acquire); }
  // The end of the lead with which this clock shows `wall_us` at `machine_us`.
  static int64_t EndOfLead(int64_t machine_us, int64_t wall_us) {
    return machine_us + (wall_us - machine_us) * kDurationFactor;
  }
  // Returns false, without effect, if the current lead ends no earlier.
  bool Extend(int64_t until_us) {
    int64_t current = end_us();
    while (current < until_us) {
      if (end_us_.compare_exchange_weak(current, until_us, std::memory_order_acq_rel)) return true;
    }
    return false;
  }

 private:
  int64_t LeadAtUs(int64_t machine_us) const {
    return std::max<int64_t>(end_us() - machine_us, 0) / kDurationFactor;
  }

  const Clock* const machine_;
  std::atomic<int64_t> end_us_ = 0;
};

}  // namespace steno::hlc
