// Heartbeater: keeps the locks of transactions that are idle between statements.
//
// A range ends a transaction that it has not heard of for kTxnSilenceMsMax. The gateway vouches for
// its own: while there are transactions that may hold locks, one task wakes every
// kHeartbeatIntervalNs and sends a HeartbeatRequest for each that was not heard of in the meantime.
// The answer does not matter here: a transaction that was ended all the same learns it from its
// next request, or its commit is validated.
//
// It knows where the locks are, by key, as ranges may split under them: heartbeats go to these
// ranges, and so does what releases them in the end.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/txn/router.h"
#include "kv/txn/span_set.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::txn {

class Heartbeater {
 public:
  static constexpr int64_t kHeartbeatIntervalNs = 1'000'000'000;

  // All pointers outlive the tasks in `scope`.
  Heartbeater(Router* router, const Clock* clock, Executor* executor, TaskScope* scope)
      : router_(router), clock_(clock), executor_(executor), scope_(scope) {}

  // The transaction sends a request that may lock these keys. Cheap to call again.
  void Touch(const kv::TxnMeta& txn, const std::vector<kv::Key>& keys);
  // It has ended. Gives where its locks may be; nothing where one range holds everything.
  std::vector<kv::Span> Forget(const kv::TxnId& txn);
  // Whether no range may have heard of it for so long that its locks went to others, and that
  // nobody remembers it.
  bool WasSilent(const kv::TxnId& txn) const;
  int64_t size() const;

 private:
  static constexpr int64_t kSpansMax = 64;
  // A range that does not answer must not stop the heartbeats to the others.
  static constexpr int64_t kAwaitNs = 2 * kHeartbeatIntervalNs;
  struct Vouched {
    kv::TxnMeta meta;
    int64_t last_ns;
    int64_t longest_silence_ns = 0;
    int64_t awaited_until_ns = 0;  // how long the next heartbeat waits for the answer to the last
    SpanSet locks{kSpansMax};
  };

  Task<void> Run();
  Task<void> Beat(kv::TxnMeta meta, std::vector<kv::Span> locks);

  Router* const router_;
  const Clock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  mutable absl::Mutex mu_;
  absl::flat_hash_map<kv::TxnId, Vouched> txns_ ABSL_GUARDED_BY(mu_);
  bool running_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::txn
