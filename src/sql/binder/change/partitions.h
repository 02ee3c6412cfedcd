// Loads the tables above and below one that takes part in partitioning. Pure.
#pragma once

#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/plan/physical.h"

namespace steno::sql {

enum class Partitions : uint8_t {
  kAll,
  kPrunable,  // all, for a table that only scans and changes of a plan use
  kNone,      // ONLY: without its partitions, and so without rows
};

// Adds the column of rows/row_version.h if the statement reads the table's xmin. WithPartitions
// then adds it to the leaves.
TablePtr WithVersionIfRead(TablePtr table, const CatalogView& view);

// Returns the root of a PartitionTree if the table is partitioned, else the table itself.
SqlResult<TablePtr> WithPartitions(TablePtr table, CatalogView* view,
                                   Partitions which = Partitions::kAll);

// The partitioned tables above the table, its parent first.
SqlResult<std::vector<TablePtr>> AncestorsOf(const TableDescriptor& table, CatalogView* view);

// What the bounds of the table, and of those above it, ask of its rows.
SqlResult<std::vector<PartitionCheck>> PartitionChecksOf(const TableDescriptor& table,
                                                         CatalogView* view);

}  // namespace steno::sql
