// Tells expressions that only compute from those that act on the session or the cluster. Pure.
#pragma once

#include "sql/expr/expr.h"
#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/routine_calls.h"

namespace steno::sql {

// Whether `e` calls a built-in function that may have an effect, such as set_config() or nextval().
// It does not look into user-defined functions, unless they are inlined.
inline bool CallsActingBuiltIn(const Expr& e) {
  return AnyNode(e, [](const Expr& node) {
    if (node.function == nullptr || IsRoutineCall(node)) return false;
    return node.function->volatility == Volatility::kVolatile || node.function->calls_host ||
           IsLargeObjectCall(node);
  });
}

inline bool IsSetConfigCall(const Expr& e) {
  return e.kind == ExprKind::kFunction && e.function->name == "set_config";
}

// Whether a call in FROM runs only after the conditions without columns have held. set_config()
// does not: unlike in PostgreSQL, a condition may read what it has set.
inline bool AwaitsPrecondition(const Expr& call) {
  return !IsSetConfigCall(call) && VolatilityOf(call) == Volatility::kVolatile;
}

}  // namespace steno::sql
