// PlacementChores: the splits and deletions that the placement policy asks for. They run beside
// the planner's rounds, so that a range without a quorum delays only its own splits. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "server/cluster/placement_policy.h"

namespace steno::server {

class PlacementChores {
 public:
  // Both outlive it. It must be destroyed the way a TaskScope is.
  PlacementChores(kv::Db* db, const Clock* clock) : db_(db), clock_(clock) {}

  // Starts the chores, except for ranges that are being split or whose last split failed a short
  // time ago. Returns whether any split is running.
  bool Start(Executor* executor, PlacementPolicy::Chores chores);
  // Returns the Chores::orphans that were found to have no rows.
  std::set<kv::TablespaceId> empty_orphans() const;

 private:
  struct Splitting {
    bool running = false;
    int failures = 0;
    int64_t retry_ns = 0;
  };

  Task<void> Split(kv::RangeId range, std::vector<kv::Key> keys);
  Task<void> Forget(std::vector<kv::TablespaceId> dropped, std::set<kv::TablespaceId> orphans);

  kv::Db* const db_;
  const Clock* const clock_;
  mutable absl::Mutex mu_;
  std::map<kv::RangeId, Splitting> ranges_ ABSL_GUARDED_BY(mu_);
  int running_ ABSL_GUARDED_BY(mu_) = 0;
  // INT64_MAX while dropped tablespaces are being looked at.
  int64_t forget_at_ns_ ABSL_GUARDED_BY(mu_) = 0;
  std::set<kv::TablespaceId> empty_orphans_ ABSL_GUARDED_BY(mu_);
  TaskScope tasks_;
};

}  // namespace steno::server
