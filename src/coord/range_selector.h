// RangeSelector: builds the answer to a RangeOp from the records of its range, one at a time and in
// any order. With a limit it keeps at most twice that many records, however large the range is.
// Pure.
#pragma once

#include <cstddef>

#include "coord/request.h"

namespace steno::coord {

class RangeSelector {
 public:
  // `op` outlives the selector.
  explicit RangeSelector(const RangeOp* op) : op_(*op) {}

  void Add(const KeyRecord& record);
  RangeAnswer Finish() &&;
  size_t kept() const { return answer_.keys.size(); }

 private:
  bool Before(const KeyRecord& a, const KeyRecord& b) const;
  void SortAndCut();

  const RangeOp& op_;
  RangeAnswer answer_;
};

// Whether the values of the records are needed to answer `op`.
bool NeedsValues(const RangeOp& op);
// The record's number for `field`, or 0 if that is the key or the value.
int64_t NumberOf(const KeyRecord& record, Field field);

}  // namespace steno::coord
