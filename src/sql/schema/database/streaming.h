// What DDL owes to the operation log (catalog/streamed_tables.h).
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "sql/catalog/replication/capture.h"
#include "sql/catalog/replication/publications.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Called after a statement has written descriptors, and before it writes rows: marks the tables
// among them that a slot can stream now. replication/log_maintenance.h removes needless marks.
Task<SqlStatus> MarkStreamedTables(SchemaContext* context);
// The same for the tables that a statement has added to the publications, which were `before`.
Task<SqlStatus> MarkPublishedTables(const Publications* before, SchemaContext* context);

// IsKeptOutOfLog, as the transaction sees the tablespaces.
Task<SqlResult<bool>> ReadIsKeptOutOfLog(const TableDescriptor* table, kv::Txn* txn);
// For a table that has moved. The caller writes *table.
Task<SqlStatus> UnmarkIfKeptOutOfLog(TableDescriptor* table, SchemaContext* context);
// For the tables of all databases, in the transaction that has changed a tablespace's regions.
Task<SqlStatus> UnmarkAllKeptOutOfLog(SchemaContext* context);

// A transaction's changes to tables that are kept out of the log. Streams find them by the catalogs
// before and after the commit, so later DDL of the transaction can hide them.
struct UnloggedChanges {
  std::set<DescriptorId> tables;                   // empty if the database has no slot
  std::shared_ptr<const CatalogSnapshot> catalog;  // before the statement
  Capture capture = Capture::kNone;
  bool has_earlier_ddl = false;  // the transaction has already changed the catalog
};
// Called before a statement that may drop, unpublish or rewrite tables.
Task<SqlResult<UnloggedChanges>> FindUnloggedChanges(SchemaContext* context);
// Called after it, and before MarkStreamedTables. Fails with 0A000 if a stream could now miss some
// of the changes, or send unpublished ones.
Task<SqlStatus> CheckStillStreamed(const UnloggedChanges* changes, SchemaContext* context);

void LogTruncate(const ast::TruncateStatement& statement,
                 const std::vector<TableDescriptor>& tables, SchemaContext* context);

}  // namespace steno::sql
