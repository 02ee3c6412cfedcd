// FETCH FIRST n ROWS WITH TIES.
#pragma once

#include "sql/binder/bind_context.h"

namespace steno::sql {

// Leaves the first `limit` rows behind the first `offset` ones (null: none), and those behind them
// that are equal to the last one in the order of the plan's sort. 42601 where it has none.
SqlStatus AddLimitWithTies(BindContext* context, ExprPtr limit, ExprPtr offset, LogicalPtr* plan);

}  // namespace steno::sql
