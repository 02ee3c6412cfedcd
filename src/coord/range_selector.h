// RangeSelector: builds the answer to a RangeOp from the records of its range, one at a time and in
// any order. With a limit it keeps at most twice that many records, however large the range is.
// Pure.
#pragma once

#include <cstddef>

#include "coord/request.h"
#include "coord/request_memory.h"

namespace steno::coord {

class RangeSelector {
 public:
  // Both outlive the selector. The answer is incomplete if `memory` is exhausted.
  explicit RangeSelector(const RangeOp* op, RequestMemory* memory = nullptr)
      : op_(*op), memory_(memory) {}

  void Add(const KeyRecord& record);
  RangeAnswer Finish() &&;
  size_t kept() const { return answer_.keys.size(); }

 private:
  bool Before(const KeyRecord& a, const KeyRecord& b) const;
  void SortAndCut();

  const RangeOp& op_;
  RequestMemory* const memory_;
  int64_t spare_bytes_ = 0;  // charged for records that were cut since
  RangeAnswer answer_;
};

// Whether the values of the records are needed to answer `op`.
bool NeedsValues(const RangeOp& op);
// The record's number for `field`, or 0 if that is the key or the value.
int64_t NumberOf(const KeyRecord& record, Field field);

}  // namespace steno::coord
