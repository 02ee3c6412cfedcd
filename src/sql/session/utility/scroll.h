#pragma once

#include "sql/results/result_buffer.h"
#include "sql/session/plans/portals.h"

namespace steno::sql {

// FETCH or MOVE of a cursor with SCROLL, which keeps the rows that it has read. Returns the number
// of rows.
Task<SqlResult<int64_t>> FetchScrolled(const ast::FetchStatement* fetch, Portal* cursor,
                                       ResultBuffer* out);

}  // namespace steno::sql
