// FETCH FIRST n ROWS WITH TIES.
#pragma once

#include "sql/binder/bind_context.h"

namespace steno::sql {

// Leaves the first `limit` rows behind the first `offset` ones (null: none), and those behind them
// that are equal to the last one in the first `keys` keys of the plan's sort (0: all). DISTINCT ON
// sorts by more keys than ORDER BY has. 42601 where there is no sort.
SqlStatus AddLimitWithTies(BindContext* context, ExprPtr limit, ExprPtr offset, size_t keys,
                           LogicalPtr* plan);

}  // namespace steno::sql
