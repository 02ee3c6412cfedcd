// ClockExchange: what this node can find out about the clocks of all others.
//
// With steno.strict, a transaction that begins after another has ended must get a higher
// timestamp, on any node. So a commit is acknowledged only once every node's clock is known to be
// past it. Waiting for the maximum clock offset proves that. One round of messages proves it
// sooner, because each message moves its receiver's hybrid clock; the wait is the fallback while a
// node is silent.
//
// A read-only transaction uses such a round the other way: every acknowledged commit is at or below
// some node's clock (read_time.h), so nothing is uncertain above the highest. Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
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
  // `peers` returns all other nodes, reachable or not. If it is empty, every commit waits.
  // `all_answer` returns whether that list is complete, and each is expected to tell its clock now.
  // All pointers outlive the tasks in `scope`.
  using Peers = std::function<std::vector<kv::NodeId>()>;
  ClockExchange(Router* router, hlc::HybridClock* clock, Executor* executor, TaskScope* scope,
                Peers peers, std::function<bool()> all_answer)
      : router_(router),
        clock_(clock),
        executor_(executor),
        scope_(scope),
        peers_(std::move(peers)),
        all_answer_(std::move(all_answer)) {}

  // See kv::Db::AnnounceClock and AwaitClocksPast.
  void Announce();
  Task<void> AwaitPast(kv::Timestamp ts);
  // Returns a time that no node's clock had passed before the call, and that this one has reached.
  // Gives up as soon as a node is known not to answer, and after the maximum offset at the latest.
  Task<std::optional<kv::Timestamp>> Highest();
  bool IsAlone() const { return peers_ && peers_().empty() && all_answer_(); }
  // Returns the peer's clock, or nothing if it does not answer.
  Task<std::optional<kv::Timestamp>> ClockOf(kv::NodeId peer);

 private:
  struct Round {
    size_t missing = 0;
    kv::Timestamp lowest;
  };
  struct Poll {
    size_t missing = 0;
    kv::Timestamp highest;
    Promise<bool> complete;
  };
  Task<void> AddToPoll(kv::NodeId peer, std::shared_ptr<Poll> poll);
  Task<void> Ask(kv::NodeId peer, std::shared_ptr<Round> round);
  void OnAllPast(kv::Timestamp ts) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  Router* const router_;
  hlc::HybridClock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  const Peers peers_;
  const std::function<bool()> all_answer_;
  absl::Mutex mu_;
  kv::Timestamp announced_ ABSL_GUARDED_BY(mu_);
  kv::Timestamp all_past_ ABSL_GUARDED_BY(mu_);
  std::multimap<kv::Timestamp, Promise<bool>> waiters_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
