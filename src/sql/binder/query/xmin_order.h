// xmin tells versions of a row apart, but has no order and is no transaction id (ADR 39). Pure.
#pragma once

#include "sql/plan/logical.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// 0A000 if the statement orders numbers or texts that are computed from xmin, or compares them with
// transaction ids or snapshots.
SqlStatus CheckXminIsNotOrdered(const LogicalStatement& statement);

}  // namespace steno::sql
