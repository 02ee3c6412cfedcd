// Limits for pure computation on behalf of a statement: its memory and its time.
//
// Both are enforced by exceptions, so that functions need no error path for them. The innermost
// coroutine that returns a SqlResult converts the exception to an error (runtime/task.h). Outside
// of a statement (base/statement_context.h) nothing is limited.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/allocation_meter.h"
#include "base/statement_context.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns the bytes of all large strings and arrays that Datums of this process hold.
int64_t LargeValueBytes();

// While it exists, the thread's allocations count against --sql-memory; beyond that the statement
// ends with 53200. Must not live across a co_await, nor around code that changes shared state.
class EvaluationScope {
 public:
  EvaluationScope() : meter_(PoolOfStatement(), &LargeValueBytes) {}

 private:
  static MemoryPool* PoolOfStatement() {
    const StatementContext* const statement = StatementContext::Current();
    return statement == nullptr ? nullptr : statement->memory();
  }

  AllocationMeter meter_;
};

// Calls `compute`, which returns a SqlResult, and converts its exception to an error right here:
// for callers that have to clean up after an error.
template <typename Compute>
auto Contain(Compute compute) -> decltype(compute()) {
  try {
    return compute();
  } catch (...) {
    return ErrorOfException();
  }
}

// Ends the statement with `error`, from code that cannot return one, such as a comparator.
[[noreturn]] void AbortStatement(SqlError error);

// Ends the statement if it was cancelled or has timed out.
void AbortIfCancelled();

// The same for inner loops: looks only after a number of calls. `steps` is the approximate work
// since the last call, in bytes or elements.
inline void PollCancel(size_t steps = 1) {
  constexpr size_t kStepsBetweenLooks = 1 << 14;
  static constinit thread_local size_t done = 0;
  done += steps;
  if (done < kStepsBetweenLooks) return;
  done = 0;
  AbortIfCancelled();
}

}  // namespace steno::sql
