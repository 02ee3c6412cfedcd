// A correlated subquery is computed as a column before the expression that uses it. If it stands in
// a branch of CASE or COALESCE, a guard keeps it from running for the rows that take another
// branch, so that it neither fails nor has effects there.
#pragma once

#include <vector>

#include "sql/expr/expr.h"
#include "sql/plan/logical.h"

namespace steno::sql {

// Returns a condition over `available` that is true for the rows for which `exprs` read `column`.
// Returns null if they always do, or if the condition cannot safely be evaluated a second time.
ExprPtr GuardOf(ColumnId column, const ExprList& exprs, const std::vector<ColumnId>& available);

}  // namespace steno::sql
