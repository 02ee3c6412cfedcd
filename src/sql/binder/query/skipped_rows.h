// Runs the volatile functions of a sorted select list for the rows that OFFSET skips. Pure.
#pragma once

#include "sql/plan/logical.h"

namespace steno::sql {

// If the plan is a volatile projection over a limit, moves the offset above the projection. A limit
// stays below it, so that the sort still keeps only its first rows.
void ComputeSkippedRows(LogicalPtr* plan);

}  // namespace steno::sql
