// Finds the calls in a logical plan that limit where its parts may run. Pure.
#pragma once

#include <algorithm>
#include <functional>

#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/plan/acting_calls.h"
#include "sql/plan/logical.h"

namespace steno::sql {

// Whether a node of any expression in the tree satisfies the predicate.
inline bool AnyExprNode(const LogicalNode& root, const std::function<bool(const Expr&)>& matches) {
  bool found = false;
  ForEachExpr(root,
              [&](const ExprPtr& e) { found = found || (e != nullptr && AnyNode(*e, matches)); });
  return found || std::ranges::any_of(root.inputs, [&](const LogicalPtr& input) {
           return AnyExprNode(*input, matches);
         });
}

inline bool HasVolatileFunctionScan(const LogicalNode& node) {
  // All user-defined functions count as volatile calls, but a STABLE one has no effects.
  const auto has_effects = [](const Expr& e) {
    if (IsRoutineCall(e)) return IsVolatileRoutineCall(e);
    return e.function != nullptr && e.function->volatility == Volatility::kVolatile &&
           !IsSetConfigCall(e);
  };
  if (node.kind == LogicalKind::kFunctionScan) return AnyExprNode(node, has_effects);
  return std::ranges::any_of(
      node.inputs, [](const LogicalPtr& input) { return HasVolatileFunctionScan(*input); });
}

// Whether the condition is the same for all rows of `node`, and must be tested before a function
// in its FROM has effects. A filter above the node does that (exec/filter.cc).
inline bool IsPreconditionOf(const Expr& condition, const LogicalNode& node) {
  const auto is_own = [&](const Expr& e) {
    return e.kind == ExprKind::kColumn && std::ranges::count(node.columns, e.index) > 0;
  };
  return !AnyNode(condition, is_own) && VolatilityOf(condition) != Volatility::kVolatile &&
         HasVolatileFunctionScan(node) && !AnyExprNode(node, IsSetConfigCall);
}

}  // namespace steno::sql
