// IndexExpressions: computes what the indexes of a table hold beyond its stored columns, for
// statements that build or check them. The expressions are bound and run as the table's owner,
// whoever asks. Internal to this directory. Thread-compatible.
#pragma once

#include <span>
#include <vector>

#include "sql/plan/physical.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

class IndexExpressions {
 public:
  // Both outlive it.
  IndexExpressions(const TableDescriptor* table, SchemaContext* context)
      : table_(*table), context_(*context) {}

  // Completes full rows of the table.
  Task<SqlStatus> Compute(std::span<Row> rows);

 private:
  Task<SqlStatus> ComputeAsOwner(std::span<Row> rows);

  const TableDescriptor& table_;
  SchemaContext& context_;
  std::vector<Assignment> expressions_;  // empty until the first rows come
};

}  // namespace steno::sql
