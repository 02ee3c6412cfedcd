// A correlated subquery is computed as a column before the expression that uses it. If it stands in
// a branch of CASE or COALESCE, a guard keeps it from running for the rows that take another
// branch, so that it neither fails nor has effects there.
#pragma once

#include <functional>

#include "sql/expr/expr.h"
#include "sql/plan/logical.h"

namespace steno::sql {

// Whether a guard may read the column.
using IsAvailable = std::function<bool(ColumnId)>;

// Returns a condition that is true for the rows for which `exprs` read `column`. Returns null if
// they always do, or if the condition cannot safely be evaluated a second time.
ExprPtr GuardOf(ColumnId column, const ExprList& exprs, const IsAvailable& is_available);

// Returns the volatile conditions that keep GuardOf from giving a guard, in the order in which they
// are evaluated. There is a guard once each of them has been replaced by a column. Returns none if
// computing them earlier could change their values.
ExprList VolatileConditionsBefore(ColumnId column, const ExprList& exprs,
                                  const IsAvailable& is_available);

// Whether the node calls a function that is declared VOLATILE.
bool IsVolatileCall(const Expr& e);

}  // namespace steno::sql
