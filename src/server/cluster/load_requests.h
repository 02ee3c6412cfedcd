// LoadRequests: the ranges that gateways have split off ahead of a load
// (kv/txn/bulk/load_splitter.h), as the node that runs the planner knows them.
//
// A gateway repeats its request until the range is placed, so nothing is handed over when another
// node takes over the planner. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/cluster/planner.h"
#include "runtime/task.h"

namespace steno::server {

class LoadRequests {
 public:
  // Records the request, and returns whether the range is placed.
  bool Ask(const kv::Key& start, int64_t bytes, int64_t now_ns);
  // Returns the loads that the planner should know of, and forgets old ones.
  cluster::ExpectedLoads Current(int64_t now_ns);
  void OnPlaced(const std::vector<kv::Key>& starts);
  // Sleeps for `pause_ns`, or until there is a new request. One caller at a time.
  Task<void> Pause(int64_t pause_ns);

 private:
  struct Request {
    int64_t bytes = 0;
    int64_t asked_ns = 0;
    bool placed = false;
  };

  void Expire(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  absl::Mutex mu_;
  std::map<kv::Key, Request> requests_ ABSL_GUARDED_BY(mu_);
  // Set by a new request.
  Promise<bool> wake_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server
