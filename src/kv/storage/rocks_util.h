// Small conversions between RocksDB's types and ours. Included by *.cc files of this module only.
#pragma once

#include <rocksdb/comparator.h>
#include <rocksdb/perf_level.h>
#include <rocksdb/slice.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/status.h>

#include <memory>
#include <string_view>

#include "absl/status/status.h"

namespace steno::storage {

inline rocksdb::Slice ToSlice(std::string_view s) {
  return {s.data(), s.size()};
}
inline std::string_view ToView(const rocksdb::Slice& s) {
  return {s.data(), s.size()};
}

// Corruption: DataLoss. A full disk: ResourceExhausted. Any other failure: Internal.
absl::Status ToStatus(const rocksdb::Status& status);

// RocksDB counts every comparison of keys for its thread, which nobody reads here, and which costs
// as much as the comparison. Called before what compares many.
inline void CountNoComparisons() {
  thread_local const bool done = [] {
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
    return true;
  }();
  static_cast<void>(done);
}

// The order of mvcc_key.h. Lives as long as the process.
const rocksdb::Comparator* MvccKeyComparator();
// Takes the user key out of a key of Cf::kData, for the bloom filters.
std::shared_ptr<const rocksdb::SliceTransform> UserKeyExtractor();
// What keys of Cf::kLocal have in common where one is written beside the last one: then a memtable
// need not look for its place. Never stored.
std::shared_ptr<const rocksdb::SliceTransform> LocalPlaceExtractor();
// The same for Cf::kData, where a commit writes the keys of each index in order.
std::shared_ptr<const rocksdb::SliceTransform> IndexPrefixExtractor();

}  // namespace steno::storage
