// Binds the name of a user-defined range or multirange type as a function.
#pragma once

#include "sql/binder/expr_binder.h"

namespace steno::sql {

// Returns null if the call names no such type, or its arguments fit none of the constructors.
SqlResult<ExprPtr> BindRangeConstructor(BindContext& context, const RoutineCallText& call,
                                        ExprList args);

}  // namespace steno::sql
