// Hub: wakes whoever waits for the next revision, whichever node it comes through.
//
//   a change of this node ─► NoteOwn ─┬─► whoever waits here
//                                     └─► the other nodes, if one of them has asked ─► Answer
//
// Who waits asks all nodes to tell him, again and again for as long as he does. Where all have said
// that they will, he looks for himself only once a second, in case that a message was lost. Where
// one does not answer whom others reach, he looks every few milliseconds.
//
// It only wakes: what has changed each reads by his own position, so that nothing can be missed or
// seen twice. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/peers.h"
#include "kv/api/txn.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::coord {

class Hub {
 public:
  // All outlive it; what it has begun ends with `scope`. `peers` may be null: there are none.
  Hub(kv::Db* db, const Clock* clock, Executor* executor, TaskScope* scope, Peers* peers)
      : db_(db), clock_(clock), executor_(executor), scope_(scope), peers_(peers) {}

  // There is that revision.
  void Note(int64_t revision) ABSL_LOCKS_EXCLUDED(mu_);
  // The same, and this node has made it.
  void NoteOwn(int64_t revision) ABSL_LOCKS_EXCLUDED(mu_);
  // The last one that the node knows of.
  int64_t last() const ABSL_LOCKS_EXCLUDED(mu_);
  // What another node gets that has asked or told something.
  std::string Answer(std::string_view message) ABSL_LOCKS_EXCLUDED(mu_);

  // Sets `woken` once there is a revision above `after`. Gives a number for Forget().
  uint64_t Await(int64_t after, Promise<bool> woken) ABSL_LOCKS_EXCLUDED(mu_);
  void Forget(uint64_t waiter) ABSL_LOCKS_EXCLUDED(mu_);
  // Waits for it, for so long at most. Whether there is one.
  Task<bool> WaitAbove(int64_t after, int64_t wait_ns);

 private:
  Task<void> Look();
  // Asks the others to tell this node, for as long as somebody waits.
  Task<void> AskToBeTold();
  Task<void> TellOthers();

  kv::Db* const db_;
  const Clock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  Peers* const peers_;
  mutable absl::Mutex mu_;
  int64_t last_ ABSL_GUARDED_BY(mu_) = 0;
  bool looks_ ABSL_GUARDED_BY(mu_) = false;
  bool asks_ ABSL_GUARDED_BY(mu_) = false;
  // Until when all others tell this node what they change, and until when one of them wants to be
  // told.
  int64_t told_until_ns_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t tells_until_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool tells_ ABSL_GUARDED_BY(mu_) = false;
  int64_t own_ ABSL_GUARDED_BY(mu_) = 0;  // the last that this node has made
  uint64_t next_waiter_ ABSL_GUARDED_BY(mu_) = 1;
  // By number: after what, and whom to wake.
  std::map<uint64_t, std::pair<int64_t, Promise<bool>>> waiters_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
