// A row compared with the rows of a subquery: (a, b) < ANY (SELECT ..).
#pragma once

#include <string_view>

#include "sql/expr/function.h"

namespace steno::sql {

// The arguments are the fields of the row, and last an array of rows whose fields have the same
// types. True if the comparison holds for one of them, NULL if that is unknown. Returns null unless
// `op` is one of the six comparisons.
const FunctionDef* RowInFunction(std::string_view op = "=");
bool IsRowInCall(const Expr& e);

}  // namespace steno::sql
