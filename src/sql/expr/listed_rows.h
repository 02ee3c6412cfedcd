// The result of a set-returning function whose rows are all computed at once.
#pragma once

#include <utility>
#include <vector>

#include "sql/expr/function.h"

namespace steno::sql {

class ListedRows final : public SetGenerator {
 public:
  explicit ListedRows(std::vector<Row> rows) : rows_(std::move(rows)) {}
  SqlResult<bool> Next(Row* row) override {
    if (next_ == rows_.size()) return false;
    for (Datum& value : rows_[next_++]) row->push_back(std::move(value));
    return true;
  }

 private:
  std::vector<Row> rows_;
  size_t next_ = 0;
};

}  // namespace steno::sql
