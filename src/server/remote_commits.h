// RemoteCommits: sends commits to other nodes so that they take one round trip (ADR 22).
//
// The leaseholder may answer once it has the entry on its own disk. This node's replica then
// completes the quorum. That pays only if the disk here is faster than a round trip, so the gateway
// stops offering it for a while if its waits have cost more than they saved. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "kv/cluster/clock_monitor.h"
#include "kv/store/messenger.h"
#include "kv/store/store.h"
#include "runtime/task.h"

namespace steno::server {

class RemoteCommits {
 public:
  // All outlive it.
  struct Context {
    kv::NodeId self;
    store::Store* store = nullptr;
    store::Messenger* messenger = nullptr;
    const cluster::ClockMonitor* distances = nullptr;
    const Clock* clock = nullptr;
  };

  explicit RemoteCommits(Context context) : context_(context) {}

  bool AppliesTo(const kv::BatchRequest& request) const;
  // Like Messenger::Call. Returns Ambiguous if the entry does not reach this node's disk in time.
  Task<std::optional<kv::BatchResponse>> Call(kv::NodeId to, kv::BatchRequest request);
  // The commits whose quorum this node has completed.
  int64_t completed() const { return completed_; }

 private:
  void CountWait(int64_t waited_ns, int64_t round_trip_ns);

  const Context context_;
  // What recent waits have cost beyond the round trips that they saved. Lost updates do no harm.
  std::atomic<int64_t> lost_ns_ = 0;
  std::atomic<int64_t> paused_until_ns_ = INT64_MIN;
  std::atomic<int64_t> completed_ = 0;
};

}  // namespace steno::server
