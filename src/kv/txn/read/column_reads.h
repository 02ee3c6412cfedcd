// ColumnReads: the keys of which a transaction has read only some columns (ADR 19).
//
// Keys beyond the limits go to the SpanSet, where all columns count. Thread-compatible.
#pragma once

#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "kv/api/columns.h"
#include "kv/txn/span_set.h"

namespace steno::txn {

class ColumnReads {
 public:
  explicit ColumnReads(int64_t keys_max) : keys_max_(keys_max) {}

  // Adds the key here, or else to `whole`.
  void Add(kv::Key key, kv::ColumnMask columns, SpanSet* whole) {
    if (columns == kv::kAllColumns || !MakeRoomFor(key)) {
      return whole->Add(kv::Span::Point(std::move(key)));
    }
    keys_[std::move(key)] |= columns;
  }

  bool empty() const { return keys_.empty(); }
  void AddKeysTo(SpanSet* whole) const {
    for (const auto& [key, columns] : keys_) whole->Add(kv::Span::Point(key));
  }
  // Returns the reads that `whole` does not cover, by key.
  std::vector<kv::ColumnRead> Outside(const SpanSet& whole) const {
    std::vector<kv::ColumnRead> reads;
    for (const auto& [key, columns] : keys_) {
      if (!whole.Contains(key)) reads.push_back({key, columns});
    }
    return reads;
  }

 private:
  bool MakeRoomFor(const kv::Key& key) {
    const bool has_room = std::ssize(keys_) < keys_max_;
    if (has_room && LongBytesOf(key) == 0) return true;
    return keys_.contains(key) || (has_room && long_keys_.TryTake(key.size()));
  }

  const int64_t keys_max_;
  LongKeyAllowance long_keys_;
  absl::btree_map<kv::Key, kv::ColumnMask> keys_;
};

}  // namespace steno::txn
