// Splits the crowded cells of an index of vectors (ADR 21), in short transactions of its own:
//
//   1. Entries that have a nearer cell by now move there.
//   2. If too many stay, k-means finds new centroids among them, and these are added.
//   3. Entries of the cell and of its neighbors move to the new cells if those are nearer.
//
// The index is correct after each transaction, so work that was interrupted needs no recovery.
// Entries whose rows are being changed are skipped.
#pragma once

#include "sql/exec/search/vector_indexes.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Does nothing if the index is gone or not yet built. `node`, which may be null, caches the
// centroids and hears the outcome.
Task<SqlStatus> TendCells(CrowdedCells crowded, VectorIndexes* node, SchemaContext* context);
// All cells of the table's index with that OID, or with 0 of all its indexes.
Task<SqlStatus> TendAllCells(const TableDescriptor* table, DescriptorId index,
                             SchemaContext* context);

}  // namespace steno::sql
