// SlicedInput: the rows of a cursor, no more at a time than its reader asks for. Internal to this
// directory. Thread-compatible.
#pragma once

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "sql/exec/operators.h"

namespace steno::sql {

// How many rows to compute these expressions for before looking again whether the statement is
// cancelled: fewer than kBatchRows where they are long.
size_t RowsAtOnce(std::span<const ExprPtr> exprs);

// How many rows to ask an input for where the reader wants few, and it is not known how many rows
// of the input make one: more each time.
class GrowingWant {
 public:
  void Set(int64_t rows) {
    few_ = rows > 0;
    rows_ = std::max(rows_, rows);
  }
  int64_t Next() {
    if (!few_) return 0;
    constexpr int64_t kGrowth = 4;
    return std::exchange(rows_, std::min<int64_t>(rows_ * kGrowth, kBatchRows));
  }

 private:
  bool few_ = false;
  int64_t rows_ = 0;
};

class SlicedInput {
 public:
  explicit SlicedInput(CursorPtr input) : input_(std::move(input)) {}

  void Want(int64_t rows) { input_->Want(rows); }
  void WantTop(const TopRows& top) { input_->WantTop(top); }
  bool SkipFirst(int64_t rows) { return input_->SkipFirst(rows); }
  void ListFirstRead(std::vector<kv::ExpectedRead>* reads) { input_->ListFirstRead(reads); }
  void Close() { input_->Close(); }
  // Replaces `out` by at most `rows` rows, and at least one; false: there are none left.
  Task<SqlResult<bool>> Next(size_t rows, Batch* out);
  // Makes rows that Next gave the next ones again.
  void PutBack(Batch rows) { parts_.push_back({std::move(rows), 0}); }

 private:
  struct Part {
    Batch batch;
    size_t next;
  };
  const CursorPtr input_;
  std::vector<Part> parts_;  // that were read and not given, the next one last
};

}  // namespace steno::sql
