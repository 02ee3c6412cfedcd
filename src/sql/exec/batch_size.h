// How many rows go into a batch, so that it is bounded in bytes. Internal to this directory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sql/exec/operators.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {

// Returns the rows of a full batch, if `rows` of them take `bytes`.
inline size_t RowsPerBatch(size_t rows, int64_t bytes) {
  const int64_t fitting =
      static_cast<int64_t>(rows) * kComputedBytesPerBatch / std::max<int64_t>(bytes, 1);
  return static_cast<size_t>(std::clamp<int64_t>(fitting, 1, kBatchRows));
}

// These count only the types whose values may be long.
inline int64_t WideBytesOf(const Column& column) {
  return IsWide(column.type().id) ? HeapBytesOf(column.values()) : 0;
}
inline int64_t WideBytesOf(const Batch& batch) {
  int64_t bytes = 0;
  for (size_t c = 0; c < batch.columns(); ++c) bytes += WideBytesOf(batch.column(c));
  return bytes;
}

// For values whose size is known only once they are computed: starts with few rows, and allows more
// while they turn out small. Thread-compatible.
class BatchSizer {
 public:
  size_t rows() const { return rows_; }
  void Note(size_t rows, int64_t bytes) {
    constexpr size_t kGrowth = 8;
    rows_ = std::min(RowsPerBatch(rows, bytes), rows_ * kGrowth);
  }

 private:
  size_t rows_ = 16;
};

}  // namespace steno::sql
