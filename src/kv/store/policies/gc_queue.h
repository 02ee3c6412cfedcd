// GcQueue: removes versions that nobody may read any more, where this node holds the lease, and
// has every node reclaim what was removed.
//
//   applied commands ─┬─► GarbageEstimate ─Due─► raise the threshold ─► piece ─► piece ... ─► done
//                     │                              (a command)       (a command each)
//                     └─► RemovedSpans ─Take─► Engine::Reclaim
//
// A tick begins no more than one piece: so many keys are looked through on a thread of its own, and
// what they hold of garbage is removed by one command of bounded size. The next piece waits until
// that is applied. So requests meet short commands with pauses in between, however much there is to
// collect. Where nothing was written nothing is done.
//
// Between the threshold and the first piece everything is applied that was proposed before the
// threshold was: from then on nothing is written at or below it.
//
// OnApplied() runs on the range's shard, and stats() is thread-safe. All else is exclusive work.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/mvcc/garbage_estimate.h"
#include "kv/mvcc/mvcc.h"
#include "kv/mvcc/removed_spans.h"
#include "kv/range/replica.h"
#include "kv/store/tuning.h"
#include "runtime/executor.h"

namespace steno::store {

struct GcStats {
  uint64_t collected_versions = 0;
  uint64_t collected_bytes = 0;
  uint64_t garbage_versions = 0;  // at most, in all replicas
};

class GcQueue {
 public:
  struct Context {
    storage::Engine* engine = nullptr;
    hlc::HybridClock* clock = nullptr;
    // For looking through versions.
    BlockingRunner* collector = nullptr;
    // To the strand.
    std::function<void(Work)> post;
    // Up to where versions may be collected now; zero: nowhere.
    std::function<kv::Timestamp()> horizon;
    // The replica of a range, or null.
    std::function<range::Replica*(kv::RangeId)> replica;
    // Frees the span from what the engine keeps of removed versions, in the background.
    std::function<void(const kv::Span&)> reclaim;
  };

  GcQueue(GcOptions options, Context context);
  ~GcQueue();

  void OnApplied(kv::RangeId range, const mvcc::VersionChanges& changes);
  // Its state was replaced by a snapshot.
  void Forget(kv::RangeId range);
  // `right` has taken over a part of `left`, with what is known of its versions.
  void OnSplit(kv::RangeId left, const range::RangeDescriptor& right);
  void Tick(range::Replica* replica);

  // Whether a pass over the range is running, which needs every tick.
  bool IsCollecting(kv::RangeId range) const;
  // Sums up the estimates of all ranges for stats().
  void CountGarbage();

  GcStats stats() const;

 private:
  struct Pass;
  struct Range;
  struct Piece;

  Range& Of(kv::RangeId range);
  void Begin(const range::Replica& replica, Range* range);
  void Advance(range::Replica* replica, Range* range);
  void Look(const range::Replica& replica, Pass* pass);
  void OnLooked(kv::RangeId range, const Piece& piece);
  void End(const range::Replica& replica, Range* range);

  const GcOptions options_;
  const Context context_;
  absl::Mutex shards_mu_;  // shards hold it to use the map below
  std::map<kv::RangeId, std::unique_ptr<Range>> ranges_;
  uint64_t passes_ = 0;
  std::atomic<uint64_t> collected_versions_ = 0;
  std::atomic<uint64_t> collected_bytes_ = 0;
  std::atomic<uint64_t> garbage_versions_ = 0;
};

}  // namespace steno::store
