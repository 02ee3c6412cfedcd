// Foreign keys as a statement needs them that changes a table: those of the table itself, those of
// others to it, and, where these take rows along (CASCADE, SET NULL), those of their tables.
//
// Columns are ordinals, in the order in which the constraint lists them. Immutable and shared by
// the plan and by checks that wait for the commit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/expr/expr.h"
#include "sql/plan/physical.h"

namespace steno::sql {

struct ForeignKey {
  ConstraintDescriptor constraint;
  TablePtr child;
  TablePtr parent;
  std::vector<int> child_ordinals;
  std::vector<int> parent_ordinals;
  uint32_t parent_index = 0;  // unique, over exactly these columns
  uint32_t child_index = 0;   // begins with these columns
  // If the child is partitioned: the same key for each of its PartitionTree::leaves().
  std::vector<ForeignKey> leaves = {};
};

struct ChangedTable {
  TablePtr table;
  RowRules rules;
  ExprList defaults;  // one an ordinal, where a foreign key SETs DEFAULT; else none
  // Places in ForeignKeys::keys. Those of a partitioned table are with its leaves.
  std::vector<size_t> references;
  std::vector<size_t> referenced_by;
};

struct ForeignKeys {
  std::vector<ForeignKey> keys;
  std::map<DescriptorId, ChangedTable> tables;
};

}  // namespace steno::sql
