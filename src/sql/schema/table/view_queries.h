// Facts about a view's query that the catalog does not record, found by binding it again.
#pragma once

#include <cstdint>

#include "sql/schema/statements.h"

namespace steno::sql {

// Returns whether the view's GROUP BY relies on the table's primary key.
Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context);

// Returns false if the view depends on the column only because it gives it an alias.
Task<SqlResult<bool>> ReadsColumn(Relation view, DescriptorId table, uint32_t column,
                                  SchemaContext* context);

}  // namespace steno::sql
