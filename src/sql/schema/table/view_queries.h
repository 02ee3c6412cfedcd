// Facts about stored queries that the catalog does not record, found by binding them again.
#pragma once

#include "sql/schema/statements.h"

namespace steno::sql {

// Returns whether the view's GROUP BY relies on the table's primary key.
Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context);

}  // namespace steno::sql
