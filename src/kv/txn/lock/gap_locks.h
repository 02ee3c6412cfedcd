// GapLocks: the gap locks of a gateway's transactions, and in which indexes they pay (ADR 34).
//
// A gap is listed before it is asked for, because its recall can overtake the grant. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/gap_lock.h"
#include "runtime/clock.h"

namespace steno::txn {

class GapLocks {
 public:
  GapLocks(const Clock* clock, size_t keys_max) : clock_(clock), keys_max_(keys_max) {}

  // One transaction has inserted several keys into the index that share `prefix` bytes.
  void NoteRun(kv::KeyView index, uint32_t prefix);
  // Lists the gap and returns its prefix length, if an insert into the index should ask for one.
  std::optional<uint32_t> TryAdd(const kv::GapId& id, kv::KeyView index);
  // Locks the key. Returns false if the gap is recalled, too old or full.
  bool TryUse(const kv::GapId& id, const kv::Key& key);
  // Ends the use of the gap, and returns its keys. A second call returns the same.
  std::vector<kv::Key> Recall(const kv::GapId& id);
  void OnRefused(const kv::GapId& id);
  void Forget(const kv::TxnId& txn);

 private:
  struct Gap {
    kv::Key index;
    int64_t until_ns = 0;
    bool is_recalled = false;
    std::vector<kv::Key> used = {};
  };
  struct Index {
    uint32_t prefix = 0;
    uint32_t backoff = 0;  // how many inserts pass without asking after a failure
    uint32_t to_pass = 0;
  };
  enum class Outcome : uint8_t { kUsed, kWasted, kDelayedOthers };

  void Learn(const Gap& gap, Outcome outcome) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const Clock* const clock_;
  const size_t keys_max_;
  absl::Mutex mu_;
  std::map<kv::GapId, Gap> gaps_ ABSL_GUARDED_BY(mu_);
  std::map<kv::Key, Index, std::less<>> indexes_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
