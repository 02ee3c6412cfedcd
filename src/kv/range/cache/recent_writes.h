// RecentWrites: the keys that a range has written in the last seconds, in log order.
//
// It answers "what has changed in this span since T?" at the cost of the writes since T. The engine
// needs a step for every key and tombstone of the span. Commits and refreshes ask it to validate
// scans, and change feeds to find their rows.
//
// It records nothing until it is asked, and stops when nobody has asked for a while. It is exact
// for a caller that holds a latch of the span, except that it may name a version that was removed
// again. Pure. Thread-compatible.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "kv/api/types.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

class RecentWrites {
 public:
  static constexpr int64_t kKeepUs = 5'000'000;
  static constexpr size_t kBytesMax = 4 << 20;
  // For all ranges of a shard together.
  struct Budget {
    size_t bytes_max = kBytesMax;
    size_t bytes = 0;
  };

  // `shared` outlives it, and may be null.
  explicit RecentWrites(Budget* shared = nullptr) : budget_(shared != nullptr ? shared : &own_) {}
  RecentWrites(const RecentWrites&) = delete;
  ~RecentWrites() { Shed(); }

  bool active() const { return since_ != kv::Timestamp::Max(); }
  // Starts recording. No version that was applied so far is above `newest`.
  void Start(kv::Timestamp newest);
  void Stop();
  void OnApplied(const storage::WriteBatch& writes);
  // Frees the entries, and goes on recording.
  void Shed();

  // Returns the keys of `span` that have a version in (after, upto], sorted and distinct. Returns
  // nullopt if the log begins after `after`, or has more than `entries_max` entries since.
  std::optional<std::vector<kv::KeyView>> KeysIn(const kv::Span& span, kv::Timestamp after,
                                                 kv::Timestamp upto, size_t entries_max);

 private:
  struct Entry {
    kv::Key key;
    kv::Timestamp ts;
    kv::Timestamp newest;  // of this entry and all before it, since timestamps are not in log order
  };
  void DropOldest();

  Budget own_;
  Budget* const budget_;
  std::deque<Entry> entries_;
  size_t bytes_ = 0;
  kv::Timestamp since_ = kv::Timestamp::Max();  // every version above it has an entry
  kv::Timestamp newest_;
  kv::Timestamp asked_;  // the highest `upto`
};

}  // namespace steno::range
