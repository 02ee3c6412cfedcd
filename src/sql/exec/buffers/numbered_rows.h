// NumberedRows: restores the order of an input that was partitioned. Its rows carry their numbers
// in an extra last column, and the results are sorted by these. Internal to this directory.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <vector>

#include "sql/exec/buffers/sorter.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class NumberedRows {
 public:
  // The results are rows of `node`. Both outlive it.
  NumberedRows(const PhysicalNode& node, ExecContext* context);

  static std::vector<Type> WithNumber(std::vector<Type> types);
  // Adds the column of numbers to the next batch of the input.
  void AddNumbers(Batch* batch);
  static Column TakeNumbers(Batch* batch);

  SqlStatus Add(Row result, int64_t number);
  // Returns the results in order, without numbers. Nothing may be added afterwards.
  SqlResult<bool> Next(Batch* out);

 private:
  const ExecContext& context_;
  const std::vector<Type> types_;
  int64_t next_number_ = 0;
  // The sorter gets them only at the end, or it would take the memory that the partitions need.
  RowBuffer results_;
  Sorter sorter_;
};

}  // namespace steno::sql
