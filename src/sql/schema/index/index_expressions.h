// IndexExpressions: computes what the indexes of a table hold beyond its stored columns, for
// statements that build or check them. The expressions are bound and run as the table's owner,
// whoever asks. Internal to this directory. Thread-compatible.
#pragma once

#include <span>
#include <vector>

#include "sql/exec/memory_account.h"
#include "sql/plan/physical.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

class IndexExpressions {
 public:
  // Both outlive it.
  IndexExpressions(const TableDescriptor* table, SchemaContext* context)
      : table_(*table), context_(*context) {
    memory_.DrawOn(context->memory);
  }

  // Completes the first of these full rows of the table, until the computed values take a few
  // megabytes. Returns how many: at least one, if there is one.
  Task<SqlResult<size_t>> ComputeSome(std::span<Row> rows);
  // Completes all of them. What is beyond a few megabytes is charged until the next call.
  Task<SqlStatus> Compute(std::span<Row> rows);

 private:
  // Shortens `rows` to those that it has completed.
  Task<SqlStatus> ComputeAsOwner(std::span<Row>* rows);

  const TableDescriptor& table_;
  SchemaContext& context_;
  std::vector<Assignment> expressions_;  // empty until the first rows come
  int64_t bytes_ = 0;                    // that the last ComputeSome has computed
  MemoryAccount memory_;
};

}  // namespace steno::sql
