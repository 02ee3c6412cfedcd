// EarlyWork: work that runs before anything needs its result, such as a subquery. If it fails,
// the error may wait until something does. That is wrong once a user-defined function has changed
// something in it, because the transaction would commit half of the work.
//
// Thread-compatible.
#pragma once

#include <cstdint>

#include "sql/exec/calls/routines.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class EarlyWork {
 public:
  // Called before the work begins. `routines` outlives it, or is null.
  explicit EarlyWork(const RoutineHost* routines)
      : routines_(routines), calls_before_(CountCalls()) {}

  bool has_effects() const { return CountCalls() != calls_before_; }

  // Whether a statement that never reads the result may go on: the error is about values, and
  // neither about the transaction nor about what the statement may use.
  bool MayPostpone(const SqlError& error) const {
    return !has_effects() && (error.sqlstate.starts_with("21") || error.sqlstate.starts_with("22"));
  }

 private:
  int64_t CountCalls() const { return routines_ == nullptr ? 0 : routines_->calls_with_effects(); }

  const RoutineHost* const routines_;
  const int64_t calls_before_;
};

}  // namespace steno::sql
