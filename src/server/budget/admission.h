// Admission: keeps long jobs from delaying the transactions on this node.
//
// Requests of long scans, index builds, bulk loads and backups are background requests. While the
// node also serves a stream of other requests, it is busy. Each background request then takes short
// slices of the store's time (kv/range/budget.h), and the next one starts only after a pause as
// long as it took. So all jobs together get at most half of the time. An idle node delays nothing.
//
// Nothing is queued, so a job that waits for a lock or a disk holds up no other. Raft's messages
// never pass through here. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/messages.h"

namespace steno::server {

bool IsBackground(const kv::BatchRequest& batch);

class Admission {
 public:
  // A node with more foreground requests a second than this is busy.
  explicit Admission(int64_t busy_rate) : busy_rate_(busy_rate) {}

  void CountForeground() { foreground_.fetch_add(1, std::memory_order_relaxed); }
  bool IsBusy(int64_t now_ns);
  // Returns how long a background request has to wait before it starts. Only while busy.
  int64_t PauseNs(int64_t now_ns);
  void Charge(int64_t began_ns, int64_t now_ns);

  int64_t paused_ns() const { return paused_ns_; }

 private:
  const int64_t busy_rate_;
  std::atomic<int64_t> foreground_ = 0;  // since window_began_ns_
  std::atomic<int64_t> paused_ns_ = 0;
  absl::Mutex mu_;
  int64_t window_began_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool is_busy_ ABSL_GUARDED_BY(mu_) = false;
  int64_t next_start_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno::server
