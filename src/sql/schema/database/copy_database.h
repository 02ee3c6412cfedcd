// CREATE DATABASE .. TEMPLATE: copies a database's objects under new ids, and its rows as they are
// stored. No code of the database runs.
#pragma once

#include "sql/catalog/catalog_view.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Writes all that the new database contains, and returns its id. The caller writes the database
// itself. 0A000 if the source has publications, or rows that refer to objects by their OIDs.
// What is in the source's tablespace goes to `tablespace`, and the rest stays in its own.
Task<SqlResult<DescriptorId>> CopyDatabase(const CatalogSnapshot* catalog, DescriptorId source,
                                           kv::TablespaceId tablespace, SchemaContext* context);

}  // namespace steno::sql
