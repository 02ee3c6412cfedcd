// ON CONFLICT (a) WHERE kind = $1 finds a partial index only for certain values of its parameters.
// The plan is made without them, so each execution checks them. Internal to the module.
#pragma once

#include "sql/expr/expr.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// 42P10.
SqlError NoMatchingArbiter();

// Whether `written` is the same as `stored` if its parameters have the right values. If so, appends
// the conditions on them.
bool MatchesWithParameters(const ExprPtr& written, const ExprPtr& stored, ExprList* conditions);

// Returns a predicate that is true if all conditions are, and otherwise fails with 42P10.
ExprPtr RequireArbiterValues(ExprList conditions);

}  // namespace steno::sql
