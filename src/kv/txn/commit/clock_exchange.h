// ClockExchange: the commit wait of strict serializability.
//
// A transaction that begins after another has ended must get a higher timestamp, on any node. So a
// commit is acknowledged only once every node's clock is known to be past it. Waiting for the
// maximum clock offset proves that. One round of messages proves it sooner, because each message
// moves its receiver's hybrid clock; the wait is the fallback while a node is silent. Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/router.h"
#include "runtime/task.h"

namespace steno::txn {

class ClockExchange {
 public:
  // `peers` returns all other nodes, reachable or not. If it is empty, every commit waits. All
  // pointers outlive the tasks in `scope`.
  using Peers = std::function<std::vector<kv::NodeId>()>;
  ClockExchange(Router* router, hlc::HybridClock* clock, Executor* executor, TaskScope* scope,
                Peers peers)
      : router_(router),
        clock_(clock),
        executor_(executor),
        scope_(scope),
        peers_(std::move(peers)) {}

  // See kv::Db::AnnounceClock and AwaitClocksPast.
  void Announce();
  Task<void> AwaitPast(kv::Timestamp ts);

 private:
  struct Round {
    size_t missing = 0;
    kv::Timestamp lowest;
  };
  Task<void> Ask(kv::NodeId peer, std::shared_ptr<Round> round);
  void OnAllPast(kv::Timestamp ts) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  Router* const router_;
  hlc::HybridClock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  const Peers peers_;
  absl::Mutex mu_;
  kv::Timestamp announced_ ABSL_GUARDED_BY(mu_);
  kv::Timestamp all_past_ ABSL_GUARDED_BY(mu_);
  std::multimap<kv::Timestamp, Promise<bool>> waiters_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
