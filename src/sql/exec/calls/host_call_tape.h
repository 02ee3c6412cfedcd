// HostCallTape: evaluates expressions that make host calls (expr/host_calls.h).
//
//   EvaluateWithHostCalls(context, compute):
//     compute() ──► calls that are not on the tape are noted, and give placeholders
//         ▲             │
//         └── answers ──┘ HostCallSource::Run, one round for all that were noted
//
// So a batch of rows costs one round, and exactly as many values as its rows take, also where a
// call stands in a branch. `compute` runs until all that it asks is on the tape; what it did before
// then is to be as if it had not happened, so it must begin anew each time and have no effect but
// through its result.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "runtime/task.h"
#include "sql/expr/eval.h"
#include "sql/expr/host_calls.h"

namespace steno::sql {

class HostCallSource {
 public:
  virtual ~HostCallSource() = default;
  // Makes the calls in their order and appends an answer for each. Fails where none can be had;
  // that a sequence has ended, or has no value yet, is an answer.
  virtual Task<SqlStatus> Run(std::span<const HostCall> calls,
                              std::vector<SqlResult<int64_t>>* answers) = 0;
  // The rows that answer the last boxed call; null: it returns none.
  virtual SharedRows TakeRows() { return nullptr; }
};

class HostCallTape final : public HostCalls {
 public:
  void Begin();
  SqlResult<int64_t> Call(const HostCall& call) override;
  SharedRows Rows() const override;
  // Whether all answers since Begin() were real ones.
  bool complete() const { return calls_.size() == answers_.size(); }
  Task<SqlStatus> Fetch(HostCallSource* source);

 private:
  std::vector<HostCall> calls_;
  std::vector<SqlResult<int64_t>> answers_;  // of the first of them
  std::map<size_t, SharedRows> rows_;        // by the place of their call
  size_t at_ = 0;
};

class RoutineHost;   // routines.h
struct ExecContext;  // exec.h

// Runs `compute`, which evaluates with `eval`; before each time it waits for `prepare`, unless that
// is empty. Without a source calls fail with 0A000, and those of functions that users made without
// `routines`.
Task<SqlStatus> EvaluateWithHostCalls(HostCallSource* source, EvalContext* eval,
                                      std::function<Task<SqlStatus>()> prepare,
                                      std::function<SqlStatus()> compute,
                                      RoutineHost* routines = nullptr);
// The same for expressions of a running plan, which may also wait for its subqueries.
Task<SqlStatus> EvaluateInPlan(ExecContext* plan, HostCallSource* source, EvalContext* eval,
                               std::function<Task<SqlStatus>()> prepare,
                               std::function<SqlStatus()> compute, RoutineHost* routines);

}  // namespace steno::sql
