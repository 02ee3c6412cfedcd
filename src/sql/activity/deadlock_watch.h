// DeadlockWatch: finds the deadlocks in which a session of this node waits for an advisory lock.
//
//   each second, if a wait has lasted one: look at the cluster ─► a victim here? ─► look again
//                                                                                      │
//   the session, between its attempts: Check ◄──── the victims of the waits in both ◄──┘
//
// One look serves all waiters of the node. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "runtime/executor.h"
#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class ClusterView;

class DeadlockWatch {
 public:
  // All outlive it; what it has begun ends with `scope`.
  DeadlockWatch(ClusterView* cluster, Executor* executor, TaskScope* scope)
      : cluster_(cluster), executor_(executor), scope_(scope) {}

  // The session begins to wait for an advisory lock. One that holds no lock need not say so.
  void Begin(int32_t process) ABSL_LOCKS_EXCLUDED(mu_);
  void End(int32_t process) ABSL_LOCKS_EXCLUDED(mu_);
  // 40P01 if its wait is to fail.
  SqlStatus Check(int32_t process) const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Wait {
    uint64_t number = 0;  // a later wait has a higher one
    std::optional<std::string> cycle = std::nullopt;
  };

  Task<void> WatchWhileWaiting();
  // Only for the waits up to that number, which began before the first look.
  Task<void> FindVictims(uint64_t last);
  bool IsWaiting(int32_t process, uint64_t last) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  ClusterView* const cluster_;
  Executor* const executor_;
  TaskScope* const scope_;
  mutable absl::Mutex mu_;
  std::map<int32_t, Wait> waits_ ABSL_GUARDED_BY(mu_);
  uint64_t last_number_ ABSL_GUARDED_BY(mu_) = 0;
  bool watching_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::sql
