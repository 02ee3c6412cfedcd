// What DDL owes to the operation log (catalog/streamed_tables.h).
#pragma once

#include <vector>

#include "sql/catalog/replication/capture.h"
#include "sql/catalog/replication/publications.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Called after a statement has written descriptors, and before it writes rows: marks the tables
// among them that a slot can stream now. replication/log_maintenance.h removes needless marks.
// If `may_add_tables`, the commit fails if the database gets or loses a kind of slot meanwhile.
Task<SqlStatus> MarkStreamedTables(SchemaContext* context, bool may_add_tables = true);
// The same for the tables that a statement has added to the publications, which were `before`.
Task<SqlStatus> MarkPublishedTables(const Publications* before, SchemaContext* context);

// Whether a slot with `capture` can stream the table under these publications.
Task<SqlResult<bool>> ReadIsCaptured(DescriptorId id, Capture capture,
                                     const Publications* publications, kv::Txn* txn);
// Marks *table for the log that its rows may enter. Before cluster format 9, a table with regions
// has none, and is left without a mark. The caller writes *table.
Task<SqlStatus> SetStreamedMark(TableDescriptor* table, kv::Txn* txn);
// For a table that has moved. The caller writes *table.
Task<SqlStatus> RemarkMovedTable(TableDescriptor* table, SchemaContext* context);
// For the tables of all databases, in the transaction that has changed a tablespace's regions.
Task<SqlStatus> RemarkConfinedTables(SchemaContext* context);

void LogTruncate(const ast::TruncateStatement& statement,
                 const std::vector<TableDescriptor>& tables, SchemaContext* context);

}  // namespace steno::sql
