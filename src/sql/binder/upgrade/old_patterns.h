// Chooses between today's rules for regular expressions and those of release 0.5 (ADR 40). Until
// the upgrade is finalized, every call follows 0.5, whichever node evaluates it. Pure.
#pragma once

#include "sql/binder/bind_context.h"
#include "sql/expr/function.h"

namespace steno::sql {

// For any call of a built-in function or operator, after its arguments have been coerced.
//
// A new definition cannot have a constant pattern that only 0.5 accepts. So a stored one is from
// that release, and keeps its meaning: \b becomes \y, and other syntax keeps the old rules.
SqlStatus ChoosePatternRules(const BindContext& context, ResolvedCall* call, ExprList* args);

// Whether substring(x, '1', '2') takes positions, as in 0.5, and not a pattern and its escape.

SqlResult<bool> TakesUntypedPositions(const BindContext& context, const ExprList& args);

}  // namespace steno::sql
