// Set-returning functions of a select list, as PostgreSQL has them since version 10: those without
// others among their arguments go in lockstep, then those whose arguments they are.
#pragma once

#include <vector>

#include "sql/binder/expr_binder.h"
#include "sql/plan/logical.h"

namespace steno::sql {

// Checks that the rows of a built-in function can be values, as they are outside FROM. 0A000.
SqlStatus CheckSetAsValue(const Expr& call);

// Puts one node for each depth on `*plan`, which adds the sets' columns. Arguments come before the
// calls that they are for.
void ProjectSets(const std::vector<PendingSet>& sets, LogicalPtr* plan);

// Removes the sets that the keys of GROUP BY use from `pending`, and returns them. 42803 if they
// need an aggregate.
SqlResult<std::vector<PendingSet>> TakeGroupedSets(const ExprList& keys, Pending* pending);

// Calls that may be volatile are separate sets even if they are equal. Makes `readers` use a key of
// GROUP BY where they repeat it, and removes the `sets` that this leaves unused. `grouped` are
// those of the keys. A reader may point to null.
void ReuseGroupedSets(const std::vector<PendingSet>& grouped, const ExprList& keys,
                      const std::vector<ExprPtr*>& readers, std::vector<PendingSet>* sets);

// Whether `e`, or a subquery in it, uses the result of one of the sets.
bool UsesSets(const Expr& e, const std::vector<PendingSet>& sets, const Pending& pending);
// Whether the pending sets can be computed after the rows were sorted by `keys`.
bool CanPostponeSets(const ExprList& keys, const ExprList& items, const Pending& pending);

}  // namespace steno::sql
