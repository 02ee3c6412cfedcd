// What DDL does about keys that another version of ICU has made (catalog/rows/key_versions.h).
// Internal to this directory.
#pragma once

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Returns the table with the versions that PutTable will note.
TableDescriptor WithKeyVersions(TableDescriptor table, const SchemaContext& context);

bool HasOutdatedKeys(const TableDescriptor& table);

// Rewrites the table in the statement's transaction, if it still has such keys. 23505 or 23P01
// if this node's rules take rows for equal that were distinct.
Task<SqlStatus> RebuildOutdatedKeys(DescriptorId id, SchemaContext* context);

// Sets pg_collation.collversion to this node's version. The collation may have been dropped.
Task<SqlStatus> RefreshRulesVersion(DescriptorId collation, SchemaContext* context);

}  // namespace steno::sql
