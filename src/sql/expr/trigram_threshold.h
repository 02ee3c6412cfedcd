// The settings of pg_trgm that its operators compare similarities with.
#pragma once

#include <string_view>

#include "sql/expr/function_host.h"

namespace steno::sql {

// Returns the threshold of the operator ("%", "<%", "%>>", ...) in the session. 22023.
SqlResult<double> TrigramThreshold(std::string_view op, const FunctionHost* session);

}  // namespace steno::sql
