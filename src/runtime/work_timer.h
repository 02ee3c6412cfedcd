// WorkTimer: how long the calling thread has been in its current piece of an executor's work.
//
// A coroutine that waits is resumed in a new piece, so this is the time for which it has computed
// without giving way. It is zero on other threads, and so in the simulator.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

namespace steno {

class WorkTimer {
 public:
  // The executor calls it before each piece.
  static void Restart() { began_ns_ = lap_ns_ = NowNs(); }

  static int64_t ElapsedNs() { return began_ns_ == 0 ? 0 : NowNs() - began_ns_; }
  // Returns the part of that time which no earlier call has returned.
  static int64_t TakeLapNs() {
    if (began_ns_ == 0) return 0;
    const int64_t before_ns = std::exchange(lap_ns_, NowNs());
    return lap_ns_ - before_ns;
  }

 private:
  static int64_t NowNs() {
    return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
  }

  static constinit inline thread_local int64_t began_ns_ = 0;
  static constinit inline thread_local int64_t lap_ns_ = 0;
};

}  // namespace steno
