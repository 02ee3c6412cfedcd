// Finds the subqueries for which it matters when and how often they run.
#pragma once

#include <algorithm>

#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr_binder.h"
#include "sql/plan/logical.h"

namespace steno::sql {

// Whether the plan calls a volatile function. Trusts how user-defined functions are declared.
inline bool HasEffects(const LogicalNode& node) {
  bool found = false;
  ForEachExpr(node, [&](const ExprPtr& e) {
    found = found || (e != nullptr && AnyNode(*e, IsVolatileCall));
  });
  return found ||
         std::ranges::any_of(node.inputs, [](const LogicalPtr& in) { return HasEffects(*in); });
}

inline bool HasSubqueryWithEffects(const Expr& e, const Pending& pending) {
  return AnyNode(e, [&pending](const Expr& node) {
    if (node.kind != ExprKind::kColumn) return false;
    const auto subquery = pending.subqueries.find(node.index);
    return subquery != pending.subqueries.end() && HasEffects(*subquery->second.plan);
  });
}

}  // namespace steno::sql
