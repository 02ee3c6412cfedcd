// The constructors of user-defined range types. No name leads to them: a call is printed with the
// name of its result type.
#pragma once

#include "sql/expr/function.h"

namespace steno::sql {

// (lower, upper [, bounds])
const FunctionDef* OwnRangeConstructor();
// Any number of ranges, or one array of them.
const FunctionDef* OwnMultirangeConstructor();

}  // namespace steno::sql
