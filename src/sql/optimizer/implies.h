// Whether one condition follows from another: what a partial index needs to be of use. Pure.
#pragma once

#include "sql/expr/expr.h"

namespace steno::sql {

// Whether `needed` holds for each row for which `condition` does, as far as can be seen.
bool Implies(const Expr& condition, const Expr& needed);

// Whether the expression has the same result for all equal values of its columns, even if they are
// not identical (types/identical.h).
bool TreatsEqualValuesAlike(const Expr& e);

}  // namespace steno::sql
