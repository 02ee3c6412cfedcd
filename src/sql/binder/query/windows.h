// Puts what computes the window functions of a SELECT into its plan.
#pragma once

#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/binder/expr_binder.h"

namespace steno::sql {

// Every expression that is evaluated for rows.
template <typename Fn>
void ForEachExpr(PendingWindow& window, Fn fn) {
  for (ExprPtr& e : window.call.call.args) fn(e);
  if (window.call.call.filter != nullptr) fn(window.call.call.filter);
  for (ExprPtr& e : window.partition) fn(e);
  for (AggregateCall::Order& key : window.order) fn(key.expr);
}

// Whether both come to the same for every row: what is written twice is computed once.
bool SameCall(const PendingWindow& a, const PendingWindow& b);

// One LogicalWindow for calls over the same window, above a sort where the rows do not come in its
// order yet. Windows whose order begins with that of another one come first, so that the other
// needs no sort. REQUIRES: the expressions of `windows` refer to columns of `*plan`.
void ComputeWindows(BindContext* context, std::vector<PendingWindow> windows, LogicalPtr* plan);

}  // namespace steno::sql
