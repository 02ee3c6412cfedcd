// Admission: the budget that keeps long jobs from delaying the transactions on this node.
//
// Long scans, index builds, bulk loads, backups and low-priority sessions are background work.
// While the node also serves or sends a stream of other requests, it is busy. Background work then
// runs in short slices, in the store (kv/range/budget.h) and on the workers, and each slice is paid
// for with a pause. All jobs together get half of the time, and down to a fifth while work has to
// queue for a worker or a core. A node that is not busy delays nothing.
//
// Nothing is queued, so a job that waits for a lock or a disk holds up no other, and no pause is
// longer than kPauseMaxNs, so no job starves. Raft's messages never pass through here.
//
// It only keeps the accounts; pacer.h waits. Thread-safe.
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
  static constexpr int64_t kPauseMaxNs = 200'000'000;

  // A node with more foreground requests a second than `busy_rate` is busy. A large node has room
  // for `lanes` jobs that compute side by side.
  explicit Admission(int64_t busy_rate, int64_t lanes = 1) : busy_rate_(busy_rate), lanes_(lanes) {}

  void CountForeground() { foreground_.fetch_add(1, std::memory_order_relaxed); }
  bool IsBusy(int64_t now_ns);
  // Returns how long background work has to wait before its next slice. Only while busy.
  int64_t PauseNs(int64_t now_ns);
  // A pause has ended this much too late, which is how long any work waits for its turn now.
  void NoteQueueing(int64_t late_ns);
  // Both are for work that ends at `now_ns`: a request to the store, or computing on a worker.
  void ChargeRequest(int64_t took_ns, int64_t now_ns);
  void ChargeComputing(int64_t took_ns, int64_t now_ns);

  int64_t paused_ns() const { return paused_ns_; }

 private:
  void Charge(int64_t took_ns, int64_t lanes, int64_t now_ns) ABSL_LOCKS_EXCLUDED(mu_);

  const int64_t busy_rate_;
  const int64_t lanes_;
  std::atomic<int64_t> foreground_ = 0;  // since window_began_ns_
  std::atomic<int64_t> paused_ns_ = 0;
  absl::Mutex mu_;
  int64_t window_began_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool is_busy_ ABSL_GUARDED_BY(mu_) = false;
  int64_t paid_at_ns_ ABSL_GUARDED_BY(mu_) = 0;    // when pauses will have paid for all slices
  int64_t last_turn_ns_ ABSL_GUARDED_BY(mu_) = 0;  // when the latest pause ends
  int64_t queueing_ns_ ABSL_GUARDED_BY(mu_) = 0;   // a moving average
};

}  // namespace steno::server
