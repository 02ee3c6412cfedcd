// Functions that users made, as expressions call them.
//
// Such a call is a kFunction node over one of the definitions below: its `value` is the routine's
// OID, its `index` the id of the descriptor, its `name` how it prints, and `negated` says that it
// may change something. What it gives takes a coroutine to find out, and a kernel cannot wait: so
// it asks RoutineCalls, which fails with RoutineAwaited() where it does not know the value yet; who
// evaluates has the call made and evaluates once more (exec/routines.h).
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
bool IsRoutineCall(const Expr& expr);
// Whether the function is declared VOLATILE.
inline bool IsVolatileRoutineCall(const Expr& expr) {
  return IsRoutineCall(expr) && expr.negated;
}
inline uint32_t RoutineOf(const Expr& call) {
  return static_cast<uint32_t>(call.value.as_int());
}

ExprPtr MakeRoutineCall(uint32_t oid, std::string name, const FunctionDef* function, Type result,
                        ExprList args, int position);

// Calls that the binder makes up, under numbers that no function has. Their first arguments are
// constants with SQL for the session to run (routines/helper_calls.h).
// (query, values of its parameters ..): the condition of a policy.
inline constexpr uint32_t kPolicyCall = 1;
// (step, finish, whether each is strict, first state, array of argument rows): an aggregate.
inline constexpr uint32_t kFoldCall = 2;
// As kPolicyCall, but it reads the present even in a historical transaction.
inline constexpr uint32_t kPresentPolicyCall = 3;

// Gives the records of an array as rows; with as many columns as a second argument says, if any.
const FunctionDef* RecordRowsFunction();
// Stands in FROM for the transition table with the given number, which the executor reads itself.
const FunctionDef* TransitionRowsFunction();

// Whether any of them calls a function that users made.
bool CallsRoutines(const Expr& expr);
bool CallsRoutines(const ExprList& exprs);

}  // namespace steno::sql
