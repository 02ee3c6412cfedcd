// OldEntries: finds out what the indexes on expressions hold for rows that are about to change.
//
// An expression may give another value than when the entry was written. So the computed entry is
// looked up, and if it is not there, the index is searched for the row's real one (ADR 25).
//
// Internal to this directory. Thread-compatible.
#pragma once

#include <span>
#include <vector>

#include "sql/exec/exec.h"

namespace steno::sql {

class OldEntries {
 public:
  // All outlive it.
  OldEntries(const TableDescriptor* table, const RowRules* rules, ExecContext* context)
      : table_(*table), rules_(*rules), context_(*context) {}

  // Returns the rows with the values that the expressions give now; NULL where one fails.
  Task<SqlResult<std::vector<Row>>> Compute(std::span<const Row> rows) {
    return ComputeEach(rows, /*is_deletion=*/false);
  }
  // Returns locked rows with the values that their entries have. `new_rows` replace them, or are
  // empty. An entry that the update leaves alone is not looked at.
  Task<SqlResult<std::vector<Row>>> Find(std::span<const Row> rows, std::span<const Row> new_rows);
  // Writes all tokens of the new rows where an inverted index may lack those of the old ones.
  void PutTokens(std::span<const Row> old_rows, std::span<const Row> new_rows);

 private:
  // PostgreSQL calls no function for deleted rows, so the owner's code must not get the deleting
  // role's privileges.
  Task<SqlResult<std::vector<Row>>> ComputeForDeletion(std::span<const Row> rows);
  // With `is_deletion`, an expression that would have an effect counts as failed.
  Task<SqlResult<std::vector<Row>>> ComputeEach(std::span<const Row> rows, bool is_deletion);
  Task<SqlStatus> Recheck(const IndexRecheck* recheck, std::vector<Row>* rows,
                          std::span<const Row> new_rows);

  const TableDescriptor& table_;
  const RowRules& rules_;
  ExecContext& context_;
  std::vector<bool> failed_;  // for each row of the last Compute: an expression has failed
};

}  // namespace steno::sql
