#include "kv/storage/rocks_throttle.h"

#include <rocksdb/system_clock.h>

#include <algorithm>
#include <utility>

namespace steno::storage {
namespace {

// A thread gets a quarter of a core, and writes at most about 64 MB a second.
constexpr int64_t kThrottleNsPerCpuNs = 3;
constexpr int64_t kThrottleNsPerByte = 16;
// It looks again this soon whether it has to hurry.
constexpr int64_t kThrottlePauseMaxNs = 10'000'000;

}  // namespace

int64_t RocksThrottle::PauseNs(int64_t cpu_ns, int64_t bytes) {
  return std::min(std::max(cpu_ns * kThrottleNsPerCpuNs, bytes * kThrottleNsPerByte),
                  kThrottlePauseMaxNs);
}

void RocksThrottle::YieldWhile(std::function<bool()> should_yield) {
  absl::MutexLock lock(&mu_);
  should_yield_ = std::move(should_yield);
}

bool RocksThrottle::ShouldYield() {
  absl::ReaderMutexLock lock(&mu_);
  return should_yield_ && should_yield_();
}

void RocksThrottle::Request(int64_t bytes, rocksdb::Env::IOPriority priority,
                            rocksdb::Statistics* /*statistics*/) {
  rocksdb::SystemClock& clock = *rocksdb::SystemClock::Default();
  thread_local int64_t last_cpu_ns = 0;
  const auto cpu_ns = static_cast<int64_t>(clock.CPUNanos());
  const int64_t step_ns = cpu_ns - std::exchange(last_cpu_ns, cpu_ns);
  // RocksDB uses IO_USER while it delays or stops writes.
  if (priority == rocksdb::Env::IO_USER || !ShouldYield()) return;
  const int64_t pause_ns = PauseNs(step_ns, bytes);
  paused_ns_ += pause_ns;
  clock.SleepForMicroseconds(static_cast<int>(pause_ns / 1000));
}

}  // namespace steno::storage
