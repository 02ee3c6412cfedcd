// Functions that users made, and triggers, as operators call them.
//
// An expression cannot wait for a function. So it is evaluated as often as it takes: each time the
// first call whose value is not known yet ends it, is made, and is on the tape for the next time.
// The rows of such expressions are computed one by one, so that no more than a row is done again.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/task.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/exec/exec.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/batch.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

// Rows that a statement changes: inserted ones have no old row, deleted ones no new one.
struct ChangedRows {
  TablePtr table;
  char event = 'i';                            // 'i'nsert, 'u'pdate, 'd'elete, 't'runcate
  const std::vector<int>* assigned = nullptr;  // by UPDATE: ordinals
  // The result of RoutineHost::TestConditions. Empty: conditions are tested when triggers fire.
  std::string_view tested = {};
};

// A transition table of a running trigger.
struct TransitionRows {
  const RowBuffer* rows = nullptr;
  std::vector<size_t> ordinals;  // of the columns that the trigger sees
};

inline bool IsForEvent(const TriggerDescriptor& trigger, char event) {
  if (event == 'i') return trigger.inserts;
  if (event == 'u') return trigger.updates;
  return event == 'd' ? trigger.deletes : trigger.truncates;
}

// Returns whether the trigger is enabled, and is one for the event.
inline bool FiresOn(const TriggerDescriptor& trigger, char event, bool replica) {
  const bool enabled = trigger.enabled == 'A' || trigger.enabled == (replica ? 'R' : 'O');
  return enabled && IsForEvent(trigger, event);
}

// What a trigger may share with the work for other rows, which makes their order matter.
enum class SessionUse : uint8_t {
  kNone,
  kSettings,   // or notices, or the state of another volatile function
  kSequences,  // and the above
};

class RoutineHost {
 public:
  virtual ~RoutineHost() = default;
  // `call` outlives the task, here and below.
  virtual Task<SqlResult<Datum>> Call(const Expr* call, std::vector<Datum> args) = 0;
  // All that a set-returning function gives, or the one value of another. `as_columns`: rows have
  // their fields for columns; else each is one value.
  virtual Task<SqlResult<RowBuffer>> CallRows(const Expr* call, std::vector<Datum> args,
                                              bool as_columns) = 0;
  // Counts calls, failed or not, that leave something for a rollback to undo, except triggers.
  virtual int64_t calls_with_effects() const = 0;

  // Runs `work`, and the functions that it calls, as `owner`. In maintenance, such as an index
  // build, the functions cannot leave anything behind in another role's session. kRemoval computes
  // the index entries of deleted rows, so that neither role gains the other's privileges. A
  // function that would need them fails with 2F003.
  // PostgreSQL runs a cascade in a trigger, but fires its AFTER triggers outside of that one. So
  // kCascade counts for pg_trigger_depth(), and kAfterCascade does not.
  enum class Purpose { kCascade, kMaintenance, kRemoval, kAfterCascade };
  virtual Task<SqlStatus> RunAs(DescriptorId owner, Purpose purpose,
                                std::function<Task<SqlStatus>()> work) = 0;

  // --- Triggers: see row_triggers.h ---
  virtual Task<SqlStatus> FireStatement(ChangedRows change, char timing, const RowBuffer* old_rows,
                                        const RowBuffer* new_rows) = 0;
  // `number`: the argument of TransitionRowsFunction. Returns null once the trigger has returned.
  virtual const TransitionRows* FindTransitionRows(int64_t number) const = 0;
  virtual Task<SqlResult<SessionUse>> FindSessionUse(const TriggerDescriptor* trigger) = 0;
  // BEFORE and INSTEAD OF. May change the new row; false: the row is to be left alone.
  virtual Task<SqlResult<bool>> FireBefore(ChangedRows change, const Row* old_row,
                                           Row* new_row) = 0;
  // Evaluates the WHEN of the AFTER triggers of a row or, without rows, of the statement. Returns a
  // byte for each trigger of the table, which is 0 unless it is to fire.
  virtual Task<SqlResult<std::string>> TestConditions(ChangedRows change, const Row* old_row,
                                                      const Row* new_row) = 0;
  // REQUIRES: `change` is tested if a trigger has a condition.
  virtual Task<SqlStatus> FireAfter(ChangedRows change, const Row* old_row, const Row* new_row) = 0;
};

class RoutineTape final : public RoutineCalls {
 public:
  // What the arguments may still rest on.
  explicit RoutineTape(const HostCallTape* host_calls) : host_calls_(*host_calls) {}

  void Begin() {
    at_ = 0;
    pending_.reset();
  }
  SqlResult<Datum> Call(const Expr& call, std::span<const Datum> args) override;
  // Whether a call has to be made for the expressions to have a value.
  bool awaits() const { return pending_.has_value(); }
  // `plan` answers kSubqueryCall, and is null for expressions outside a plan.
  Task<SqlStatus> Make(RoutineHost* host, ExecContext* plan);

 private:
  struct Made {
    const Expr* call = nullptr;
    Datum value;
  };
  struct Pending {
    const Expr* call = nullptr;
    std::vector<Datum> args;
  };
  const HostCallTape& host_calls_;
  std::vector<Made> made_;
  size_t at_ = 0;
  std::optional<Pending> pending_;
};

bool CallsVolatileRoutine(const Expr& expr);

// The input of an operator whose expressions call functions: where these may change something, all
// of it is read before the first call, as it was before.
CursorPtr OpenBefore(const ExprList& exprs, const PhysicalNode& input, ExecContext* context);

}  // namespace steno::sql
