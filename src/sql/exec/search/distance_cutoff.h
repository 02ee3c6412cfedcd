// DistanceCutoff: tells the searches below ORDER BY distance LIMIT k how near a row has to be to
// enter the result. It sees the rows as they reach the sort, so rows that a join or a filter has
// dropped on the way do not count. Thread-compatible.
#pragma once

#include <cstddef>
#include <queue>

#include "sql/exec/exec.h"

namespace steno::sql {

class DistanceCutoff {
 public:
  explicit DistanceCutoff(size_t rows) : rows_(rows) {}

  size_t rows() const { return rows_; }
  // The k-th smallest distance so far, or infinity if there were fewer.
  double distance() const;
  void Add(const Datum& distance);

 private:
  const size_t rows_;
  std::priority_queue<double> smallest_;
};

// Wraps the input of `top`. Once it is told how many rows the sort wants (Cursor::WantTop), it
// maintains the entry of `top` in ExecContext::distance_cutoffs.
CursorPtr WithDistanceCutoff(const TopNNode& top, CursorPtr input, ExecContext* context);

}  // namespace steno::sql
