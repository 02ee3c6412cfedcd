// Strand: runs work in the order of submission, whichever thread it comes from. Work for different
// shards may overlap; exclusive work overlaps nothing.
//
//   shard 0:  a ── c ─────┐         ┌── f
//                         ├─ e (all) ┤
//   shard 1:  b ──── d ───┘         └── g ── h
//
// State that only one shard's work touches needs no lock. Neither does state that exclusive work
// writes and shards only read. If the shard is idle, Dispatch runs the work in place, which saves
// two thread hops. A thread then drains at most kDrainMax queued pieces before it hands the rest
// to the executor. No thread ever blocks: the last shard to reach exclusive work runs it.
//
// Thread-safe. Work must not block. An exception in it ends the process, even on the thread of a
// statement, because the strand's state is shared.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"
#include "absl/synchronization/mutex.h"
#include "runtime/executor.h"

namespace steno {

class Strand {
 public:
  // `executor` takes over what a draining thread leaves, and outlives the strand. It should have a
  // thread for each shard.
  explicit Strand(Executor* executor, size_t shards = 1);

  size_t shards() const { return shards_.size(); }

  // --- Exclusive work ---
  // Runs `work` before returning if all shards are idle, else queues it.
  void Dispatch(Work work) noexcept;
  // Queues `work`; never runs it before returning.
  void Post(Work work);
  // Runs `work` now if the caller is exclusive work already, else queues it.
  void Escalate(Work work);

  // --- Work for one shard ---
  // Called from the strand's own work, Dispatch always queues.
  void Dispatch(size_t shard, Work work) noexcept;
  void Post(size_t shard, Work work);
  // Runs `work` before returning. Returns false instead if the shard stays busy for a moment.
  bool TryRun(size_t shard, absl::FunctionRef<void()> work) noexcept;

  // Whether the caller is exclusive work. With one shard, all work is.
  bool HoldsAll() const;
  // Whether the caller is exclusive work or work of `shard`.
  bool Holds(size_t shard) const;

 private:
  struct Barrier;
  // Work, or the shard's place in the queue for exclusive work.
  struct Item {
    Work work;
    std::shared_ptr<Barrier> barrier;
  };
  struct alignas(64) Shard {
    absl::Mutex mu;
    // By a thread, by the executor's queue, or by a barrier that waits for other shards.
    bool owned ABSL_GUARDED_BY(mu) = false;
    std::deque<Item> queue ABSL_GUARDED_BY(mu);
  };
  static constexpr int kDrainMax = 32;

  // Returns the barrier if it has all shards already; the caller must then run it.
  std::shared_ptr<Barrier> Enqueue(Work work);
  void RunExclusive(std::shared_ptr<Barrier> barrier);
  // Passes the shard on after exclusive work. Returns the next barrier if that completes it.
  std::shared_ptr<Barrier> Release(size_t shard);
  // REQUIRES: this thread owns the shard. Gives ownership up before returning.
  void Drain(size_t shard);

  Executor* const executor_;
  // Keeps barriers in the same order in all queues.
  absl::Mutex enqueue_mu_;
  std::vector<Shard> shards_;
};

}  // namespace steno
