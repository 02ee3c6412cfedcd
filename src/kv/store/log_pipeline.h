// LogPipeline: group commit. What every range of a store wants written goes into one LogBatch;
// during a write the next batch gathers, so the number of fsyncs follows the disk, not
// the number of commits.
//
//   Add, Add ──► [gathering] ──Flush──► [writing: one write, one fdatasync] ──► done callbacks
//                    ▲                                                            │ in order
//                    └──────── Add, Add, Add (meanwhile) ◄────────────────────────┘
//
// A failed write or fsync is final: on_fatal is called and nothing later is acknowledged. What the
// disk holds is unknown then, and trying again could report success for what the first attempt
// lost.
//
// All shards share the pipeline. Call its methods from work on the store's strand. Callbacks run on
// the shard that they name, or else as exclusive work, in the order in which they were added.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "kv/storage/raft_log.h"
#include "runtime/executor.h"
#include "runtime/strand.h"

namespace steno::store {

class LogPipeline {
 public:
  // All outlive the pipeline, and its writes in progress.
  LogPipeline(storage::RaftLog* log, BlockingRunner* writer, Strand* strand,
              std::function<void(absl::Status)> on_fatal)
      : log_(log), writer_(writer), strand_(strand), on_fatal_(std::move(on_fatal)) {}

  // For exclusive work: the batch that is gathering. Add to it, then call After.
  storage::LogBatch& batch() { return batch_; }
  // `done` runs once everything that is in the batch now is durable (or, without must_sync, is
  // written).
  void After(bool must_sync, Work done);
  // For a shard: both in one step, because another shard may start the write at any time. `done`
  // may be empty.
  void Append(absl::FunctionRef<void(storage::LogBatch*)> add, bool must_sync,
              std::optional<size_t> shard, Work done);
  // Runs `done` once no write is in progress that has begun already; now, if there is none.
  void AfterThisWrite(size_t shard, Work done);
  // Starts a write if none is in progress and something waits. Call it at the end of each round.
  void Flush();

  // Nothing gathers, nothing is in progress, and no callback is queued.
  bool idle() const;
  // The size of the batch that waits for the write in progress; 0 if none is.
  uint64_t waiting_bytes() const;

 private:
  struct Callback {
    std::optional<size_t> shard;
    Work run;
  };
  using Callbacks = std::vector<Callback>;

  void OnWritten();
  void FinishOnOneShard();
  void PostCallbacks(std::optional<size_t> shard, Callbacks callbacks)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  storage::RaftLog* const log_;
  BlockingRunner* const writer_;
  Strand* const strand_;
  const std::function<void(absl::Status)> on_fatal_;
  mutable absl::Mutex mu_;
  storage::LogBatch batch_;  // shards hold mu_
  bool sync_ ABSL_GUARDED_BY(mu_) = false;
  Callbacks gathered_ ABSL_GUARDED_BY(mu_);
  // The callbacks of the write that is in progress, if there is one.
  std::optional<Callbacks> writing_ ABSL_GUARDED_BY(mu_);
  // Groups of callbacks that wait on the strand.
  std::atomic<int> posted_ = 0;
};

}  // namespace steno::store
