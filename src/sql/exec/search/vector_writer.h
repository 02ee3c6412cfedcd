// Keeps a table's indexes of vectors in step with its rows (catalog/vector_index.h).
//
// An insert only reads which cells there are, and its commit does not depend on that, so inserts
// never conflict. Whoever removes or moves an entry first locks the key that names the row's cell,
// and always writes that key.
#pragma once

#include <span>

#include "sql/exec/exec.h"

namespace steno::sql {

// Replaces old_rows[i], which are locked, by new_rows[i]. Either may be empty.
Task<SqlStatus> WriteVectorEntries(const TableDescriptor* table, std::span<const Row> old_rows,
                                   std::span<const Row> new_rows, ExecContext* context);
// A BulkWriter has put so many rows into the default cells.
void NoteBulkVectors(const TableDescriptor& table, size_t rows, ExecContext* context);

}  // namespace steno::sql
