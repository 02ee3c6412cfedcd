// TableWork: what one table's rows need after its descriptor has changed (ADR 46). Internal.
//
// Most of it follows from comparing the changed descriptor with `stored`: new indexes, keys, checks
// and NOT NULLs, and another tablespace. So an action cannot forget it. The other members hold what
// the descriptors do not tell.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "sql/schema/statements.h"

namespace steno::sql {

struct TableWork {
  // The table has become a partition of `parent`, or is below one that has. With `sibling`, it is
  // or is below the default partition, which that new one takes keys from.
  struct Bounds {
    DescriptorId parent = 0;
    DescriptorId sibling = 0;
  };

  TableDescriptor stored;          // describes the rows as they are
  bool follows_other_ddl = false;  // an earlier statement of the transaction wrote the descriptor
  // By column id, over rows of `stored`: conversions, and the defaults of added columns.
  std::map<uint32_t, ExprPtr> values = {};
  std::set<uint32_t> changed_columns = {};  // have another type or generation expression
  std::set<DescriptorId> changed_checks = {};
  bool rewrites = false;            // stored values or keys do not stay valid
  bool changes_whole_rows = false;  // an index is over the whole row, which has other columns now
  std::optional<Bounds> bounds = {};
  // Each removes a field that a cascade has dropped from the composite values of a stored row.
  std::vector<std::function<void(Row*)>> field_drops = {};

  bool IsAdded(const ColumnDescriptor& column) const { return stored.OrdinalOf(column.id) < 0; }
  // Whether the rows are not yet known to satisfy a constraint that is marked valid.
  bool IsUnproven(const ConstraintDescriptor& constraint) const;
  // Whether `table` describes values or index entries that are not stored yet.
  bool ChangesStorage(const TableDescriptor& table) const;
};

// Gives the added columns their missing values, or else sets work->rewrites.
Task<SqlStatus> SetMissingValues(TableWork* work, TableDescriptor* table, SchemaContext* context);
// Rewrites the rows, fills new indexes and tests new constraints, except those that compare rows
// with each other. It reads the rows at most once, and once more for each new vector index.
Task<SqlStatus> UpdateRows(const TableWork* work, TableDescriptor* table, SchemaContext* context);

}  // namespace steno::sql
