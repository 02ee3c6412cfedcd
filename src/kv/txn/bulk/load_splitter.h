// LoadSplitter: splits ranges ahead of a load, so that its rows land on all nodes.
//
//   rows in key order ─► count bytes per index ─► a range's worth ─► split at the next row
//                                                   ─► the planner moves the new, empty range
//
// The count belongs to the gateway, because a restore or a batched import uses many transactions.
// Only a load that appends to its index is split. Rows in any other order have no empty range ahead
// of them, and are left to the split queue (kv/store/policies/split_queue.h).
//
// This is only an optimization: a failure is logged, and the load waits for a bounded time. The
// boundaries may be merged away like those of the split queue.
//
// Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/txn.h"
#include "kv/txn/thresholds.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::txn {

struct LoadSplitOptions {
  // Returns steno.range_max_size in bytes, or 0 if the cluster cannot move and merge ranges yet. If
  // empty, nothing is split.
  std::function<int64_t()> range_max_bytes = nullptr;
  // Has the range that begins at `start` moved to the nodes that should get `bytes` more. Returns
  // false if that has not happened within a few seconds.
  std::function<Task<bool>(kv::Key start, int64_t bytes)> place = nullptr;
  // Keys below it are not counted.
  kv::Key first_key = {};
};

class LoadSplitter {
 public:
  // The longest that a load waits for one new range.
  static constexpr int64_t kPatienceNs = 5'000'000'000;

  enum class Wait : uint8_t { kForSplit, kForPlacement };

  // One batch of rows that are about to be written. Thread-compatible.
  class Batch {
   public:
    explicit Batch(LoadSplitter* splitter) : splitter_(*splitter), limit_(splitter->Limit()) {}
    Batch(const Batch&) = delete;
    ~Batch() { Flush(); }

    // If false, Add() has no effect.
    bool counts() const { return limit_ > 0; }
    // Counts a row. Returns true if the caller should call Split() before it adds the next one.
    // REQUIRES: the keys ascend.
    bool Add(kv::KeyView key, size_t value_bytes);
    // Starts a range at the row that was added last, unless its index has rows from there on.
    Task<void> Split(Wait wait);

   private:
    // Adds this batch's count to that of the current index.
    void Flush();

    LoadSplitter& splitter_;
    const int64_t limit_;
    kv::Key index_;  // the prefix of `last_`
    kv::Key last_;
    int64_t last_bytes_ = 0;
    int64_t bytes_ = 0;  // since the last Flush()
    int64_t room_ = 0;   // for these, before the next split
  };

  // The pointers outlive it, and so does all that transactions of `db` use.
  LoadSplitter(kv::Db* db, const Clock* clock, Executor* executor, const Thresholds& thresholds,
               LoadSplitOptions options);

 private:
  // What this gateway has loaded into an index since its last split there.
  struct Run {
    kv::Key first;
    kv::Key highest;
    int64_t bytes = 0;
    int64_t used_ns = 0;
  };

  // Returns the bytes between two splits, or 0 if there are to be none now.
  int64_t Limit() ABSL_LOCKS_EXCLUDED(mu_);
  // Returns the run of the index of `key`; a new one begins at `key`.
  Run& RunOf(kv::KeyView key) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // `first`: that of the run that ends at `key`. Sets `done` when the load may continue.
  Task<void> SplitAndPlace(kv::Key first, kv::Key key, int64_t limit, Wait wait,
                           Promise<bool> done);
  // Returns whether a new, empty range begins at `key`.
  Task<kv::KvResult<bool>> TrySplit(kv::Key first, kv::Key key, int64_t limit);
  // Makes the next attempt in the index of `key` come `bytes` earlier.
  void Advance(kv::KeyView key, int64_t bytes) ABSL_LOCKS_EXCLUDED(mu_);
  void Pause() ABSL_LOCKS_EXCLUDED(mu_);

  kv::Db* const db_;
  const Clock* const clock_;
  Executor* const executor_;
  const int64_t bytes_max_;
  const LoadSplitOptions options_;
  absl::Mutex mu_;
  std::map<kv::Key, Run, std::less<>> runs_ ABSL_GUARDED_BY(mu_);  // by index prefix
  int64_t paused_until_ns_ ABSL_GUARDED_BY(mu_) = INT64_MIN;
  TaskScope splits_;
};

}  // namespace steno::txn
