// ts_rewrite(): replacing a part of a text search query. Pure.
#pragma once

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Replaces each occurrence of `target`, whatever the order and grouping of the operands of & and |.
// An empty `substitute` removes it. 54001 if a query is too deep, 54000 if the result is too large.
SqlResult<Datum> RewriteTsQuery(const Datum& query, const Datum& target, const Datum& substitute);

}  // namespace steno::sql
