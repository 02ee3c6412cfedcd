// SplitQueue: splits the ranges that this node leads where they hold or are asked too much.
//
//   requests ─one of many─► sample of keys, time ─┐
//   applied commands ─► look at the size ─────────┴─► cluster/split_choice.h ─► split
//
// A range is split by its load only where that helps, as another node can lead a half; and only
// once it has lasted, to ignore short bursts. Where rows come at the end alone, the new range
// begins near the end and takes what comes.
//
// One split at a time, in the order in which they became due, and none while a replica of the range
// is on its way to another node: it would have to begin anew. Sizes are looked at on a thread of
// their own. Everything else runs on the store's strand.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "kv/api/messages.h"
#include "kv/cluster/split_choice.h"
#include "kv/range/replica.h"
#include "kv/storage/engine.h"
#include "runtime/clock.h"
#include "runtime/executor.h"

namespace steno::store {

class SplitQueue {
 public:
  struct Context {
    const storage::Engine* engine = nullptr;
    const Clock* clock = nullptr;
    // For looking at sizes.
    BlockingRunner* collector = nullptr;
    // To the strand.
    std::function<void(Work)> post;
    // How much a range may hold; 0: nothing is split now. Empty: nothing is split by its size.
    std::function<int64_t()> max_bytes;
    // Whether another node could lead a half.
    std::function<bool()> has_others;
    // Makes the key the first of a range. `done` is told whether it is, on any thread. Empty:
    // nothing is ever split.
    std::function<void(kv::Key, absl::AnyInvocable<void(bool)> done)> split;
  };

  static constexpr uint64_t kSampledOf = 16;

  explicit SplitQueue(Context context);
  ~SplitQueue();

  // Whether the next request is one to look at: then Note(), and Spent() once it was worked on.
  // Thread-safe. Multiples of the golden ratio keep step with no pattern in the requests.
  bool IsSampled() { return ++requests_ * 0x9E3779B97F4A7C15 < UINT64_MAX / kSampledOf; }
  void Note(const kv::BatchRequest& request);
  void Spent(kv::RangeId range, int64_t ns);

  // About once a second, for a range that this node leads.
  void Tick(const range::Replica& replica);
  // Another node leads it: what was asked here says nothing of what is asked now.
  void Forget(kv::RangeId range);

  // The range whose split is next; it must get a Tick() for that.
  std::optional<kv::RangeId> next_due() const {
    return due_.empty() ? std::nullopt : std::optional(due_.front().range);
  }
  // The part of a core that the range's requests took lately, in thousandths.
  uint32_t LoadOf(kv::RangeId range) const;

 private:
  struct Range;
  struct Look;
  struct Due {
    kv::RangeId range;
    uint64_t generation = 0;
    kv::Key key;
    const char* why = "";
  };

  bool EndWindow(const range::Replica& replica, Range* range);
  bool CanSplit(const range::Replica& replica) const;
  bool SplitByLoad(const range::Replica& replica, Range* range);
  void LookAtSize(const range::Replica& replica, Range* range);
  void OnLooked(const Look& look);
  void SplitIfNext(const range::Replica& replica);

  const Context context_;
  std::map<kv::RangeId, std::unique_ptr<Range>> ranges_;
  std::atomic<uint64_t> requests_ = 0;
  std::deque<Due> due_;
  bool splits_ = false;
  int64_t next_split_ns_ = 0;
  int64_t next_by_load_ns_ = 0;
};

// The first key of a row with about `part` of what the span holds before it. None: there is no row
// to split at. May block.
std::optional<kv::Key> FindKeyAt(const storage::Engine& engine, const kv::Span& span, double part);

}  // namespace steno::store
