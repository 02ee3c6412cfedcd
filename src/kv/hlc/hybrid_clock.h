// HybridClock: a node's source of timestamps.
//
//   Now()      > every timestamp given out or taken in before, and >= TrustedUs()
//   Update(t)  after it, Now() > t: what a message carries happened before what follows it
//
// So if A happened before B (same node, or through a chain of messages), A's timestamp is lower,
// whatever the wall clocks say. The whole state is one atomic: no lock on the hot path.
//
// A message from a clock that is ahead by more than max_offset is not taken in: one broken clock
// must not drag the cluster's time along. The caller refuses the message.
//
// Restarts: timestamps must not repeat after a crash, although the wall clock may have gone back.
// The store persists an upper bound ahead of time (kv/store/clock_bound.h), gives out nothing above
// it, and on start waits until the clock has passed it.
//
// The wall clock is the cluster's (cluster_clock.h). Timestamps do not follow a step ahead until
// ClockMonitor trusts it, because they could never come back.
//
// Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "absl/status/status.h"
#include "kv/hlc/cluster_clock.h"
#include "kv/hlc/timestamp.h"
#include "runtime/clock.h"

namespace steno::hlc {

// The bound on the difference between any two healthy nodes' clocks.
inline constexpr int64_t kMaxOffsetUsDefault = 500'000;

// What ClockMonitor's last look at the wall clock says about the time until its next.
struct TimeBases {
  // The last trusted time is this plus the monotonic clock. By default every wall clock is trusted.
  int64_t trusted_us = INT64_MAX / 2;
  // Timestamps are at least this plus ClusterClock::PacedUs.
  int64_t least_us = INT64_MIN / 2;
};

class HybridClock {
 public:
  // `clock` outlives this. REQUIRES: max_offset_us > 0.
  HybridClock(const Clock* clock, int64_t max_offset_us)
      : clock_(clock), max_offset_us_(max_offset_us), offset_bound_us_(max_offset_us) {}

  Timestamp Now();
  // No less than Now() and the wall clock, trusted or not. Later timestamps may be lower.
  Timestamp NowOrWall() { return std::max(Now(), Timestamp::FromWall(clock_.WallUs())); }
  // The wall clock. If that is ahead of the last trusted time, continued on the monotonic clock, by
  // more than half of max_offset, it returns that time instead. Never below the least time.
  int64_t TrustedUs() const;
  void set_bases(TimeBases bases) {
    trusted_base_us_.store(bases.trusted_us, std::memory_order_release);
    least_base_us_.store(bases.least_us, std::memory_order_release);
  }
  // The wall time of Now(), or the machine's if the two are more than max_offset apart, or the
  // cluster's clock leads it.
  int64_t TimeOfDayUs();
  // OutOfRange, and no effect, if `remote` is ahead of this node's wall clock by more than
  // max_offset.
  absl::Status Update(Timestamp remote);
  // For timestamps that this node vouches for (its own log, its own persisted bound): no check.
  void Forward(Timestamp to);

  // The highest timestamp given out or taken in.
  Timestamp Latest() const { return Timestamp(latest_.load(std::memory_order_acquire)); }

  int64_t max_offset_us() const { return max_offset_us_; }
  int64_t max_offset_ns() const { return max_offset_us_ * 1000; }
  // How far the clock of another serving node may be from this one. It exceeds max_offset while
  // slow links keep this node from proving that bound. Uncertainty intervals have this length.
  int64_t offset_bound_us() const { return offset_bound_us_.load(std::memory_order_acquire); }
  void set_offset_bound_us(int64_t us) { offset_bound_us_.store(us, std::memory_order_release); }
  const ClusterClock& clock() const { return clock_; }
  // See ClusterClock. To everything else it is a step of the wall clock.
  void RaiseFloor(int64_t floor_us) { clock_.RaiseFloor(floor_us); }

 private:
  Timestamp NextAt(int64_t wall_us);

  ClusterClock clock_;
  const int64_t max_offset_us_;
  std::atomic<int64_t> offset_bound_us_;
  std::atomic<int64_t> trusted_base_us_ = TimeBases().trusted_us;
  std::atomic<int64_t> least_base_us_ = TimeBases().least_us;
  std::atomic<uint64_t> latest_ = 0;
};

}  // namespace steno::hlc
