// TABLESAMPLE.
#pragma once

#include "sql/binder/query_binder.h"

namespace steno::sql {

// Leaves each row of the table in `from` with the probability that the clause gives. With
// REPEATABLE the row's key and the seed decide, so that the same rows come again.
SqlStatus AddSample(BindContext* context, const ast::TableSample& sample, int position,
                    BoundFrom* from);

}  // namespace steno::sql
