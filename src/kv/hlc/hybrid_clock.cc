#include "kv/hlc/hybrid_clock.h"

#include <algorithm>
#include <cstdlib>

#include "absl/strings/str_cat.h"

namespace steno::hlc {

Timestamp HybridClock::Now() {
  return NextAt(TrustedUs());
}

int64_t HybridClock::TrustedUs() const {
  // In this order, so that a thread that is suspended in between sees no step.
  const int64_t wall_us = clock_.WallUs();
  const int64_t now_ns = clock_.MonotonicNs();
  const int64_t expected_us = now_ns / 1000 + trusted_base_us_.load(std::memory_order_acquire);
  const int64_t least_us =
      ClusterClock::PacedUs(now_ns) + least_base_us_.load(std::memory_order_acquire);
  const bool is_trusted = wall_us - expected_us <= max_offset_us_ / 2;
  return std::max({is_trusted ? wall_us : expected_us, least_us, int64_t{0}});
}

int64_t HybridClock::TimeOfDayUs() {
  const int64_t hybrid_us = Now().wall_us();
  const int64_t machine_us = clock_.MachineUs();
  const bool is_near = std::abs(hybrid_us - machine_us) <= max_offset_us_;
  return is_near && clock_.FloorUs() <= machine_us ? hybrid_us : machine_us;
}

Timestamp HybridClock::NextAt(int64_t wall_us) {
  const uint64_t wall = Timestamp::FromWall(wall_us).raw();
  uint64_t last = latest_.load(std::memory_order_relaxed);
  uint64_t next;
  do {
    next = std::max(wall, last + 1);
  } while (!latest_.compare_exchange_weak(last, next, std::memory_order_acq_rel));
  return Timestamp(next);
}

absl::Status HybridClock::Update(Timestamp remote) {
  const int64_t ahead_us = remote.wall_us() - clock_.WallUs();
  if (ahead_us > max_offset_us_) {
    return absl::OutOfRangeError(absl::StrCat("a remote clock is ", ahead_us / 1000,
                                              " ms ahead of this node's; at most ",
                                              max_offset_us_ / 1000, " ms are allowed"));
  }
  Forward(remote);
  return absl::OkStatus();
}

void HybridClock::Forward(Timestamp to) {
  uint64_t last = latest_.load(std::memory_order_relaxed);
  while (last < to.raw() &&
         !latest_.compare_exchange_weak(last, to.raw(), std::memory_order_acq_rel)) {
  }
}

}  // namespace steno::hlc
