// Calls of user-defined functions in expressions: ExprKind::kRoutine.
//
// Running one takes a coroutine, and a kernel cannot wait. So the kernel asks RoutineCalls, which
// fails with RoutineAwaited() if it does not know the value yet; the operator then makes the call
// and evaluates the expression again (exec/calls/routines.h).
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "sql/expr/expr.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class RoutineCalls {
 public:
  virtual ~RoutineCalls() = default;
  virtual SqlResult<Datum> Call(const Expr& call, std::span<const Datum> args) = 0;
};

// Never reaches a client.
SqlError RoutineAwaited();

// The definition for a function of this kind. All are volatile to the planner, so that they stay
// where somebody waits for them.
const FunctionDef* RoutineFunction(bool strict, bool returns_set);
inline bool IsRoutineCall(const Expr& expr) {
  return expr.kind == ExprKind::kRoutine;
}
// Whether the function is declared VOLATILE.
inline bool IsVolatileRoutineCall(const Expr& expr) {
  return IsRoutineCall(expr) && expr.routine.is_volatile;
}

ExprPtr MakeRoutineCall(CalledRoutine routine, std::string name, const FunctionDef* function,
                        Type result, ExprList args, int position);

// Calls that the binder makes up, under numbers that no function has. Their first arguments are
// constants with SQL for the session to run (routines/helper_calls.h).
// (query, values of its parameters ..): the condition of a policy.
inline constexpr uint32_t kPolicyCall = 1;
// (step, finish, whether each is strict, first state, array of argument rows): an aggregate.
inline constexpr uint32_t kFoldCall = 2;
// As kPolicyCall, but it reads the present even in a historical transaction.
inline constexpr uint32_t kPresentPolicyCall = 3;
// The first argument of these two has the query as text, to show it, and then as a stored tree.
inline std::string_view TextOfRowQuery(std::string_view argument) {
  return argument.substr(0, argument.find('\0'));
}
// (number of a CTE): its only value. The optimizer makes this call, and the executor answers it.
inline constexpr uint32_t kSubqueryCall = 4;

// Gives the records of an array as rows; with as many columns as a second argument says, if any.
const FunctionDef* RecordRowsFunction();
// Stands in FROM for the transition table with the given number, which the executor reads itself.
const FunctionDef* TransitionRowsFunction();

// Whether any of them calls a function that users made.
bool CallsRoutines(const Expr& expr);
bool CallsRoutines(const ExprList& exprs);

}  // namespace steno::sql
