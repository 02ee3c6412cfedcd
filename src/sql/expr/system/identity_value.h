#pragma once

#include "sql/expr/function.h"

namespace steno::sql {

// nextval() as the default of an identity column. It checks no privilege, because those on the
// table are enough, so no name leads to it.
const FunctionDef* IdentityValueFunction();

}  // namespace steno::sql
