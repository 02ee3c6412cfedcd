// ComputedParts: fills in the generated columns and index expressions of new rows, a few megabytes
// at a time. They can be far longer than the rows that were given. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include "sql/exec/operators.h"
#include "sql/exec/row_writer.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {

class ComputedParts {
 public:
  // `writer` outlives it.
  ComputedParts(const RowWriter* writer, std::vector<Row> rows)
      : writer_(*writer), rows_(std::move(rows)) {}

  bool done() const { return next_ == rows_.size(); }
  // REQUIRES: !done().
  Task<SqlResult<std::vector<Row>>> Next() {
    const size_t first = next_;
    for (bytes_ = 0; !done() && bytes_ < kComputedBytesPerBatch; ++next_) {
      if (writer_.calls()) {
        std::vector<Row> one;
        one.push_back(std::move(rows_[next_]));
        CO_RETURN_IF_ERROR(co_await writer_.ComputeWithCalls(&one));
        rows_[next_] = std::move(one[0]);
      } else {
        CO_RETURN_IF_ERROR(writer_.Compute(&rows_[next_]));
      }
      bytes_ += HeapBytesOf(rows_[next_]);
    }
    if (first == 0 && done()) {
      next_ = 0;
      co_return std::exchange(rows_, {});
    }
    const auto begin = std::make_move_iterator(rows_.begin());
    co_return std::vector<Row>(begin + static_cast<ptrdiff_t>(first),
                               begin + static_cast<ptrdiff_t>(next_));
  }
  // Returns what the last part takes on the heap.
  int64_t bytes() const { return bytes_; }

 private:
  const RowWriter& writer_;
  std::vector<Row> rows_;
  size_t next_ = 0;
  int64_t bytes_ = 0;
};

}  // namespace steno::sql
