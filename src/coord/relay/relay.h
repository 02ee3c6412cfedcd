// Relay: has changes of keys made by the node that serves the record of the revisions, where all of
// them take their turn.
//
//   Take ─► a message with all that came meanwhile ─► Answer, there ─► Make ─► one commit for the
//   changes of all nodes                                                        │
//   done ◄───────────────────────── a message with the answers ◄────────────────┘
//
// It only saves time: any node makes changes itself as long as none is known to do it better, or
// where that one takes none, as it stops. Where it is lost with changes under way, the cluster
// knows which of them were made (made_changes.h); the rest is made here.
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_set.h"
#include "absl/functional/any_invocable.h"
#include "absl/synchronization/mutex.h"
#include "coord/combiner.h"
#include "coord/hub.h"
#include "coord/peers.h"
#include "coord/relay/made_changes.h"
#include "kv/api/txn.h"
#include "runtime/clock.h"

namespace steno::coord {

class Relay {
 public:
  using Done = absl::AnyInvocable<void(KeysResult<TxnAnswer>)>;
  // Makes a change here.
  using Make = std::function<void(TxnOp txn, Done done, Origin origin)>;
  // Keys::CloseMessage, of a message of this process.
  using Settle = std::function<Task<KeysResult<AnswersByPlace>>(uint64_t message)>;

  // All outlive it; what it has begun ends with `scope`. `self` is a number that no other process
  // has. `peers` may be null: there are none.
  Relay(kv::Db* db, Hub* hub, Peers* peers, const Clock* clock, uint64_t self, Executor* executor,
        TaskScope* scope, Make make, Settle settle);

  // Has the change made, wherever it is best. REQUIRES: Check() finds nothing wrong with it.
  void Take(TxnOp txn, Done done) ABSL_LOCKS_EXCLUDED(mu_);

  // Whether another node has changes made by the message.
  static bool IsFor(std::string_view message);
  // Makes them. Calls `reply` on any thread, once, or never for a message that came before.
  void Answer(std::string_view message, std::function<void(std::string)> reply)
      ABSL_LOCKS_EXCLUDED(mu_);
  // The node is about to end: others are to make their changes themselves.
  void Close() { closed_.store(true); }

 private:
  struct Order {
    TxnOp txn;
    Done done;
  };
  using Orders = std::vector<Order>;

  struct Place {
    kv::NodeId node;       // none: changes are made here
    uint64_t process = 0;  // the node's present life
  };

  Place BestPlace() ABSL_LOCKS_EXCLUDED(mu_);
  Task<void> LookForPlace();
  // No node is known any more that does it better.
  void Forget(const Place& place) ABSL_LOCKS_EXCLUDED(mu_);
  // Gives how long the next ones are to wait.
  Task<int64_t> Send(Orders* orders);
  Task<void> SendTo(Place place, Orders orders);
  Task<void> SendMessage(Place place, uint64_t number, std::string message, Orders orders);
  // Gives the places of those whose answer is not in it, or says nothing.
  std::vector<size_t> TakeAnswers(std::string_view text, Orders* orders);
  // Whether the message has not come before.
  bool IsNew(const std::string& message) ABSL_LOCKS_EXCLUDED(mu_);

  kv::Db* const db_;
  Hub* const hub_;
  Peers* const peers_;
  const Clock* const clock_;
  const uint64_t self_;
  Executor* const executor_;
  TaskScope* const scope_;
  const Make make_;
  const Settle settle_;
  std::atomic<bool> closed_ = false;
  Combiner<Order> waiting_;

  absl::Mutex mu_;
  Place place_ ABSL_GUARDED_BY(mu_);
  bool looks_ ABSL_GUARDED_BY(mu_) = false;
  int64_t look_at_ns_ ABSL_GUARDED_BY(mu_) = 0;
  uint64_t sent_ ABSL_GUARDED_BY(mu_) = 0;             // messages
  std::set<uint64_t> under_way_ ABSL_GUARDED_BY(mu_);  // of these
  // Who sent which message, of those that came last.
  absl::flat_hash_set<std::string> known_ ABSL_GUARDED_BY(mu_);
  std::deque<std::string> order_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
