// DeadlockWatch: finds transactions of this gateway that wait for locks in a circle which leads
// over several ranges. A circle within one range is the range's to find, at once.
//
//   T holds locks, asks for another, and has no answer after kPatienceNs
//     ─► its range: to whom does its wait lead, as far as it can see?
//     ─► the gateways of those: which locks do they ask for now?
//     ─► the ranges of these ... ─► back at T, twice, over the same waits
//     ─► the transaction of the circle with the highest id ends, with 40P01
//
// Each gateway ends its own transactions alone, and all that look at one circle come to the same
// victim. Whoever finds one that is another's asks its gateway, which then looks for itself. A
// transaction's id says which gateway it has. Waits that end while they are looked at make no
// circle: each has a number, and the second look finds others.
//
// A transaction that holds nothing closes no circle, so most of those that queue for a busy row are
// not looked for. Thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/router.h"
#include "runtime/task.h"

namespace steno::txn {

// The waits that lead from `txn` back to it; empty: there is no such circle. Pure.
std::vector<kv::LockWait> CircleThrough(const kv::TxnId& txn, const std::vector<kv::LockWait>& all);

class DeadlockWatch {
 public:
  static constexpr int64_t kPatienceNs = 200'000'000;
  static constexpr int64_t kIntervalNs = 200'000'000;

  // All pointers outlive the tasks in `scope`.
  DeadlockWatch(Router* router, hlc::HybridClock* clock, Executor* executor, TaskScope* scope)
      : router_(router), clock_(clock), executor_(executor), scope_(scope) {}

  // The transaction asks for these locks, and may wait. `holds`: it has others already.
  void Asks(const kv::TxnId& txn, std::vector<kv::Key> keys, bool holds);
  // It has its answer. What this gives was to break a circle: the transaction has ended.
  std::optional<kv::Deadlock> Answered(const kv::TxnId& txn);
  // For other gateways. Who is asked about may be part of a circle.
  std::vector<kv::Key> Wants(const kv::TxnId& txn);
  // Returns a cycle through the transaction's wait at `key`, or nothing. Only this search follows
  // waits for reservations, so they never end a transaction.
  Task<std::vector<kv::LockWait>> FindCycleWithReservations(kv::TxnId txn, kv::Key key);

 private:
  struct Asking {
    uint64_t number = 0;  // differs from that of what the transaction asked for before
    std::vector<kv::Key> keys;
    int64_t since_ns = 0;
    bool suspected = false;
    bool looked_for = false;  // a search is under way
    std::optional<kv::Deadlock> ended;
  };
  class Search;

  Task<void> Run();
  Task<void> LookFor(kv::TxnId txn, uint64_t number, std::vector<kv::Key> keys);

  Router* const router_;
  hlc::HybridClock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  absl::Mutex mu_;
  absl::flat_hash_map<kv::TxnId, Asking> asking_ ABSL_GUARDED_BY(mu_);
  uint64_t asked_ ABSL_GUARDED_BY(mu_) = 0;
  bool running_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::txn
