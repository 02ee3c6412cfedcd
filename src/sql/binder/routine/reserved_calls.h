// Users can define functions where PostgreSQL has one already, because Steno lacks it or does not
// keep an extension's functions in the catalog. Such a function must not capture others' calls.
#pragma once

#include <span>

#include "sql/binder/expr_binder.h"

namespace steno::sql {

// The user-defined function that fits a call best.
struct ChosenRoutine {
  const RoutinePtr& all;
  const Routine& routine;
  std::span<const TypeId> parameters;  // one for each argument
};

// Whether the call means PostgreSQL's function and not `chosen`. May fail with NeedsLoading().
SqlResult<bool> IsReservedCall(const RoutineCallText& call, const ExprList& args,
                               const ChosenRoutine& chosen, BindContext* context);

}  // namespace steno::sql
