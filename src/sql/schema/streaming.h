// What DDL owes to the operation log (catalog/streamed_tables.h).
#pragma once

#include <vector>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Called after a statement has written descriptors, and before it writes rows: marks the tables
// that a slot can stream now. With `all` it examines the whole database, and otherwise the tables
// that the statement has written. Marks are removed only in replication/log_maintenance.h.
Task<SqlStatus> MarkStreamedTables(SchemaContext* context, bool all = false);

void LogTruncate(const ast::TruncateStatement& statement,
                 const std::vector<TableDescriptor>& tables, SchemaContext* context);

}  // namespace steno::sql
