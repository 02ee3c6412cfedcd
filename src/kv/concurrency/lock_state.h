// The records of the lock table, shared with the search for deadlocks.
//
//   LockTxn A ──held──► KeyLocks k1 { holders: A exclusive; queue: B exclusive, C shared }
//           └─waits─► LockWaiter ──key──► KeyLocks k2 { holders: B exclusive; queue: A shared }
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "kv/api/lock_modes.h"
#include "kv/concurrency/request.h"

namespace steno::concurrency {

struct KeyLocks;
struct LockTxn;

// A request that waits for a lock. Owned by the lock table.
struct LockWaiter {
  RequestId request;
  LockTxn* txn = nullptr;
  KeyLocks* key = nullptr;
  LockStrength strength = LockStrength::kExclusive;
  // Ascending along a queue.
  int64_t place = 0;
};

struct LockHolder {
  LockTxn* txn = nullptr;
  kv::LockSet held = 0;
  // The held modes under which it has read the key. A request for the others may still be waiting
  // for a latch or an intent.
  kv::LockSet used = 0;
};

struct KeyLocks {
  Key key;
  // One a transaction; none conflicts with another.
  absl::InlinedVector<LockHolder, 1> holders;
  std::vector<LockWaiter*> queue;

  // Marks of the search for deadlocks: in search number `search`, the waiters below these places
  // have been followed, for each of kv::kRowModes.
  mutable uint64_t search = 0;
  mutable std::array<int64_t, std::size(kv::kRowModes)> followed_below = {};
};

// A transaction that holds locks or waits for one.
struct LockTxn {
  TxnId id;
  std::string label;
  uint64_t number = 0;  // by first appearance
  int64_t first_seen_ns = 0;
  int64_t last_seen_ns = 0;
  std::vector<KeyLocks*> held;  // in the order in which they were granted
  std::vector<LockWaiter*> waits;

  // Marks of the search for deadlocks: reached in search number `search` from this waiter.
  mutable uint64_t search = 0;
  mutable const LockWaiter* reached_from = nullptr;
};

}  // namespace steno::concurrency
