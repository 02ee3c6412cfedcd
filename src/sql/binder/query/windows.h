// Puts what computes the window functions of a SELECT into its plan.
#pragma once

#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/binder/expr_binder.h"

namespace steno::sql {

// Every expression that is evaluated for rows.
ExprList ExprsOf(const std::vector<PendingWindow>& windows);

// Whether both come to the same for every row: what is written twice is computed once.
bool SameCall(const PendingWindow& a, const PendingWindow& b);

// If a key is a subquery, equal keys and the first equal one of `readers` get its value.
void ShareSubqueryKeys(Pending* pending, std::vector<ExprPtr*> readers);

// One LogicalWindow for calls over the same window, above a sort where the rows do not come in its
// order yet. Windows whose order begins with that of another one come first, so that the other
// needs no sort. REQUIRES: the expressions of `windows` refer to columns of `*plan`.
// `readers` are computed above the windows, and get the value of a volatile key that they repeat.
void ComputeWindows(BindContext* context, std::vector<PendingWindow> windows,
                    const std::vector<ExprPtr*>& readers, LogicalPtr* plan);

}  // namespace steno::sql
