// AssignedRows: computes the new rows of an UPDATE or MERGE, a few megabytes at a time. Internal to
// this directory. Thread-compatible.
#pragma once

#include <span>
#include <vector>

#include "sql/exec/operators.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/row_triggers.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {

class AssignedRows {
 public:
  // Each of `inputs` begins with the old row. They outlive it. `inserts`: there is no old row.
  explicit AssignedRows(std::span<const Row> inputs, bool inserts = false)
      : inputs_(inputs), inserts_(inserts) {}

  // Replaces rows() by those for the first inputs. A repeated call (HostCallTape) takes the same
  // inputs, so that it makes the same calls.
  SqlStatus Compute(const std::vector<Assignment>& assignments, const RowWriter& writer,
                    EvalContext& eval) {
    const auto width = std::ssize(writer.table().columns);
    const std::vector<int> assigned = OrdinalsOf(assignments);
    rows_.clear();
    int64_t bytes = 0;
    for (const Row& input : inputs_) {
      if (!is_cut_ && !rows_.empty()) bytes += HeapBytesOf(rows_.back());
      if (bytes >= kComputedBytesPerBatch) break;
      Row& row = rows_.emplace_back(input.begin(), input.begin() + width);
      for (const Assignment& assignment : assignments) {
        ASSIGN_OR_RETURN(row[static_cast<size_t>(assignment.ordinal)],
                         EvaluateOn(*assignment.value, input, eval));
      }
      RETURN_IF_ERROR(writer.Compute(&row, inserts_ ? nullptr : &assigned));
    }
    inputs_ = inputs_.first(rows_.size());
    is_cut_ = true;
    return {};
  }
  std::vector<Row>& rows() { return rows_; }

 private:
  std::span<const Row> inputs_;
  const bool inserts_;
  bool is_cut_ = false;
  std::vector<Row> rows_;
};

}  // namespace steno::sql
