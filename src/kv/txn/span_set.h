// SpanSet: what a transaction has read, for refreshing and for validation at commit.
//
// Spans that touch are one. Beyond `spans_max` neighbours are merged, those first whose keys have
// the longest prefix in common. Merging makes the set cover more than was read: that can fail a
// refresh without need, and never lets a change slip by. The same goes for long bounds, which are
// shortened once the set has a few of them.
//
// Spans of different indexes, or of different kinds of records, are never merged. Between them lie
// keys that side transactions write for this one: sequence values, id counters and the records of
// bulk loads. So the set may grow to two spans for each index that was read. Thread-compatible.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/container/btree_map.h"
#include "kv/api/types.h"
#include "kv/txn/long_keys.h"

namespace steno::txn {

class SpanSet {
 public:
  // REQUIRES: spans_max >= 2.
  explicit SpanSet(int64_t spans_max) : spans_max_(spans_max), condense_above_(spans_max) {}

  void Add(const kv::Span& span);
  void Clear() {
    spans_.clear();
    long_keys_ = {};
  }
  bool empty() const { return spans_.empty(); }
  int64_t size() const { return static_cast<int64_t>(spans_.size()); }
  bool Contains(kv::KeyView key) const;
  // By key, disjoint. A single key is given as a point.
  std::vector<kv::Span> ToSpans() const;

 private:
  bool Covers(const kv::Span& span) const;
  // Closes at least half of the gaps that may be closed.
  void Condense();

  const int64_t spans_max_;
  int64_t condense_above_;
  LongKeyAllowance long_keys_;
  // start -> exclusive end; the key k alone is [k, k\0).
  absl::btree_map<kv::Key, kv::Key> spans_;
};

}  // namespace steno::txn
