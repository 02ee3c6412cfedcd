// LateApplies: followers apply what is committed a moment later than they could, and more of it at
// a time. The leader's clients wait for the leader alone.
//
//   committed ─► leads? ──yes──► Replica::Apply
//                  │no
//                  └─► waits, up to kLateNs ──all of that time──► Replica::Apply
//
// One write of the engine for many commands costs less than one for each. Who comes to lead applies
// the rest first. Changes of the range itself, and all before them, do not wait: its other half, or
// another replica, can do nothing until then.
//
// Thread-compatible: each shard has its own.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "kv/range/replica.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "runtime/strand.h"

namespace steno::store {

class LateApplies {
 public:
  static constexpr int64_t kLateNs = 50'000'000;
  // Entries that may wait: so many are applied within a few milliseconds.
  static constexpr uint64_t kEntriesMax = 512;

  // `on_applied`: after entries that had waited. All outlive this.
  LateApplies(const Clock* clock, Executor* executor, Strand* strand, size_t shard,
              std::function<void(kv::RangeId)> on_applied)
      : clock_(clock),
        executor_(executor),
        strand_(strand),
        shard_(shard),
        on_applied_(std::move(on_applied)) {}

  // `entries` go into the replica's log.
  void OnAppended(const range::Replica& replica, std::span<const raft::Entry> entries);
  // See Replica::Apply. Call it with each Ready, even if nothing is committed.
  void Apply(range::Replica* replica, std::vector<raft::Entry> committed);
  // Drops the waiting entries. Call it before the range's replica is destroyed.
  void Forget(kv::RangeId range) { late_.erase(range); }

 private:
  struct Late {
    range::Replica* replica = nullptr;
    std::vector<raft::Entry> entries;
    int64_t applied_ns = INT64_MIN / 2;
    uint64_t prompt_until = 0;  // the index of a change of the range
  };
  bool MayWait(const range::Replica& replica, const Late& late) const;
  void ApplyAll();

  const Clock* const clock_;
  Executor* const executor_;
  Strand* const strand_;
  const size_t shard_;
  const std::function<void(kv::RangeId)> on_applied_;
  std::map<kv::RangeId, Late> late_;
  bool timer_runs_ = false;
};

}  // namespace steno::store
