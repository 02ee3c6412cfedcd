#include "kv/hlc/hybrid_clock.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace steno::hlc {

Timestamp HybridClock::Now() {
  return NextAt(clock_.WallUs());
}

int64_t HybridClock::TimeOfDayUs() {
  const int64_t wall_us = clock_.WallUs();
  const int64_t hybrid_us = NextAt(wall_us).wall_us();
  if (hybrid_us - wall_us <= max_offset_us_) return clock_.ToMachineUs(hybrid_us);
  // The thread may only have been suspended since it read the clock.
  const int64_t later_us = clock_.WallUs();
  return clock_.ToMachineUs(hybrid_us - later_us <= max_offset_us_ ? hybrid_us : later_us);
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
