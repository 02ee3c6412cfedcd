// Keeps the whole rows in a table's checks and indexes  in
// step with its columns.
#pragma once

#include <cstdint>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Adds the table's last column to them, and rebuilds the indexes that this changes.
Task<SqlStatus> AddToWholeRows(TableDescriptor* table, SchemaContext* context);
// Removes a column that is about to be dropped. Returns whether that changes an index: then call
// RebuildForWholeRows once the column is gone.
Task<SqlResult<bool>> RemoveFromWholeRows(uint32_t column_id, TableDescriptor* table,
                                          SchemaContext* context);
Task<SqlStatus> RebuildForWholeRows(TableDescriptor* table, SchemaContext* context);

}  // namespace steno::sql
