// CommitWait: keeps commits in real-time order without steno.strict (ADR 38).
//
// A transaction is acknowledged once the estimated clock of every reachable node has passed its
// timestamp, so whatever begins afterwards is ordered after it. A commit usually takes longer than
// clocks differ, and then this costs one comparison. A node that lags by more than its round trip
// is asked instead of waited for, because a request moves its hybrid clock. All transactions share
// one such request to each node.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/peer_clock.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/commit/clock_exchange.h"
#include "runtime/task.h"

namespace steno::txn {

struct ClockEstimates {
  // Returns the lowest clock in `peers`, without a lock.
  std::function<int64_t()> slowest_us = [] { return INT64_MAX; };
  // Returns the clocks of the reachable nodes that may serve.
  std::function<std::vector<kv::PeerClock>()> peers = [] { return std::vector<kv::PeerClock>(); };
};

class CommitWait {
 public:
  // All pointers outlive the tasks in `scope`.
  CommitWait(ClockExchange* exchange, const hlc::HybridClock* clock, TaskScope* scope,
             ClockEstimates estimates)
      : exchange_(exchange), clock_(clock), scope_(scope), estimates_(std::move(estimates)) {}

  // Returns true if Await would return without waiting.
  bool HasPassed(kv::Timestamp ts) const { return ts.wall_us() < estimates_.slowest_us(); }
  // Waits for twice the offset bound at most. REQUIRES: this node's clock has taken `ts` in.
  Task<void> Await(kv::Timestamp ts);

 private:
  struct Peer {
    kv::Timestamp passed;  // by its last answer
    bool is_asked = false;
    int64_t ask_again_ns = INT64_MIN;
  };
  struct Step {
    int64_t wait_us = 0;  // 0: all clocks have passed
    std::vector<kv::NodeId> to_ask;
  };

  // Sets `answered` when a request that may shorten the wait ends.
  Step NextStep(kv::Timestamp ts, const Promise<bool>& answered);
  Task<void> Ask(kv::NodeId node);

  ClockExchange* const exchange_;
  const hlc::HybridClock* const clock_;
  TaskScope* const scope_;
  const ClockEstimates estimates_;
  absl::Mutex mu_;
  std::map<kv::NodeId, Peer> peers_ ABSL_GUARDED_BY(mu_);
  std::vector<Promise<bool>> waiters_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
