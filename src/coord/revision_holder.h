// RevisionHolder: tells a slow holder of the revisions' lock from one whose node has crashed.
//
// Writers bypass the lock of a crashed node instead of waiting until the range expires it. That
// makes the holder's commit fail, so they first ask whether a running node claims the lock. The
// answer affects only progress: every commit validates the revisions. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/peers.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::coord {

// Lasts until it is destroyed, or until the monotonic time that it points to.
using RevisionClaim = std::shared_ptr<const int64_t>;

class RevisionHolder {
 public:
  // All outlive it. `peers` may be null.
  RevisionHolder(const Clock* clock, Executor* executor, TaskScope* scope, Peers* peers)
      : clock_(clock), executor_(executor), scope_(scope), peers_(peers) {}

  // Replaces this node's earlier claim. REQUIRES: the caller has the lock.
  RevisionClaim Claim(int64_t duration_ns) ABSL_LOCKS_EXCLUDED(mu_);
  // Whether any node has a claim. Returns false if the others do not answer soon.
  Task<bool> IsAlive();

  static bool IsFor(std::string_view message);
  std::string Answer() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  const Clock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  Peers* const peers_;
  mutable absl::Mutex mu_;
  RevisionClaim::weak_type claim_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
