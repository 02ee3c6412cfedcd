// Turns an UPDATE by key through a partitioned table into one of the row's partition, so that it
// can be forwarded (ADR 17). Pure.
#pragma once

#include <memory>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// Returns the scan that locks and reads the update's one row by its primary key, in the partition
// that the values of this execution choose; otherwise null. REQUIRES: the table is partitioned.
const ScanNode* PartitionScanOf(const UpdateNode& update, EvalContext& eval);

// Returns the same update over the rows of `leaf`, with the policies of the partitioned table. It
// has no input. Null if the row may leave the partition, or the update needs what only the
// partitioned table has.
std::unique_ptr<UpdateNode> UpdateOfPartition(const UpdateNode& update,
                                              const PartitionTree::Leaf& leaf);

// Whether the expressions, which are over the table's row, use a column that the update assigns.
bool UsesAssigned(const ExprList& exprs, const UpdateNode& update);

}  // namespace steno::sql
