// Whether the generated columns, index expressions and checks of a table call user functions.
#pragma once

#include <algorithm>

#include "sql/exec/calls/routines.h"
#include "sql/expr/routine_calls.h"
#include "sql/plan/physical.h"

namespace steno::sql {

inline bool RulesCallRoutines(const RowRules& rules) {
  const auto calls = [](const Assignment& a) { return CallsRoutines(*a.value); };
  return std::ranges::any_of(rules.computed, calls) || std::ranges::any_of(rules.indexed, calls) ||
         std::ranges::any_of(
             rules.checks,
             [](const CheckConstraint& check) { return CallsRoutines(*check.predicate); }) ||
         std::ranges::any_of(rules.leaves, RulesCallRoutines);
}

inline bool HasVolatileCheck(const RowRules& rules) {
  const auto calls = [](const CheckConstraint& check) {
    return CallsVolatileRoutine(*check.predicate);
  };
  return std::ranges::any_of(rules.checks, calls) ||
         std::ranges::any_of(rules.leaves, HasVolatileCheck);
}

}  // namespace steno::sql
