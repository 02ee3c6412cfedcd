// Functions in SQL that are one expression become a part of the query that calls them. Internal to
// the module.
#pragma once

#include "sql/binder/expr_binder.h"

namespace steno::sql {

// The call's value; null: it has to be called.
SqlResult<ExprPtr> InlineRoutine(BindContext* context, Pending* pending,
                                 const ExprBinder::Options& options, const Routine& routine,
                                 Type type, const ExprList& args);

}  // namespace steno::sql
