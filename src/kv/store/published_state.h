// PublishedState: what the store's loop tells of itself, for whoever asks on another thread and
// must wait neither for the loop nor for the disk: peers, probes, metrics, the watch over the disk.
// Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/store/messenger.h"

namespace steno::store {

struct RangeCounts {
  uint32_t replicas = 0;
  uint32_t led = 0;
  uint32_t voters_missing = 0;  // of those that it leads
  uint32_t behind = 0;          // that have yet to catch up
  uint32_t quiescent = 0;
  bool leads_first = false;  // with a lease
};

class PublishedState {
 public:
  void Publish(const NodeState& state, const RangeCounts& counts) {
    absl::MutexLock lock(&mu_);
    state_ = state;
    counts_ = counts;
  }
  // Counts a tick. `late_ns`: how much later than planned it runs.
  void CountTurn(int64_t now_ns, int64_t late_ns) {
    turns_.fetch_add(1, std::memory_order_relaxed);
    absl::MutexLock lock(&mu_);
    if (now_ns - window_began_ns_ >= kWindowNs) {
      late_before_ns_ = std::exchange(late_ns_, 0);
      window_began_ns_ = now_ns;
    }
    late_ns_ = std::max(late_ns_, late_ns);
  }

  NodeState state() const {
    absl::MutexLock lock(&mu_);
    return state_;
  }
  RangeCounts counts() const {
    absl::MutexLock lock(&mu_);
    return counts_;
  }
  uint64_t turns() const { return turns_.load(std::memory_order_relaxed); }
  // The longest that a tick has waited for the strand in the last one to two minutes.
  int64_t longest_delay_ns() const {
    absl::MutexLock lock(&mu_);
    return std::max(late_ns_, late_before_ns_);
  }

 private:
  static constexpr int64_t kWindowNs = 60'000'000'000;

  mutable absl::Mutex mu_;
  NodeState state_ ABSL_GUARDED_BY(mu_);
  RangeCounts counts_ ABSL_GUARDED_BY(mu_);
  int64_t window_began_ns_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t late_ns_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t late_before_ns_ ABSL_GUARDED_BY(mu_) = 0;
  std::atomic<uint64_t> turns_ = 0;
};

}  // namespace steno::store
