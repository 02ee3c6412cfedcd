// Facts about stored queries that the catalog does not record, found by binding them again.
#pragma once

#include <cstdint>
#include <vector>

#include "sql/binder/stored/shifted_aliases.h"
#include "sql/catalog/dependencies.h"
#include "sql/schema/statements.h"

namespace steno::sql {

// Returns whether the view's GROUP BY relies on the table's primary key.
Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context);

// Returns false if the view depends on the column only because it gives it an alias.
Task<SqlResult<bool>> ReadsColumn(Relation view, DescriptorId table, uint32_t column,
                                  SchemaContext* context);

// Returns the parts of `user` in which the drop would move a column alias that they use: a view's
// query, policies, or function bodies. The entries name no object.
Task<SqlResult<std::vector<DependencyEntry>>> PartsWithShiftedAliases(Relation user,
                                                                      const DroppedField* field,
                                                                      SchemaContext* context);

}  // namespace steno::sql
