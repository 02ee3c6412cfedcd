#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sql/exec/calls/routines.h"
#include "sql/optimizer/planner.h"

namespace steno::sql {

// See plpgsql::OpenCursor.
struct CursorPosition {
  const void* owner = nullptr;
  int64_t at = 0;
};
using CursorPositions = std::map<std::string, CursorPosition>;

// What a session needs of the runner of its functions, procedures and triggers (sql/routines).
class SessionRoutines : public RoutineHost {
 public:
  // Called before each of the client's statements.
  virtual void BeginStatement() = 0;
  // Called with the plan of the client's statement, once its guards are added.
  virtual void NoteGuarded(const PlanPtr& plan) = 0;
  // Fires the constraint triggers that are due, and those that these queue in turn.
  virtual Task<SqlStatus> FireDeferred(bool at_commit) = 0;
  // A procedure's COMMIT cannot be retried, so it must not be the first to notice a schema change.
  // Returns true if such a procedure is running, and its transaction has not used the plan before.
  // With `cannot_replay`, it returns true for a plan's first use in any statement of the client.
  virtual bool NeedsValidation(const PlanPtr& plan, bool cannot_replay) = 0;
  // Fails if the running function is limited to computing a value, and the plan does more.
  virtual SqlStatus CheckWithinLimits(const PlannedStatement& plan) const = 0;
  // As those of Portals, for the cursors of running functions.
  virtual void AfterRelease() = 0;
  virtual void AfterRollbackTo(size_t level) = 0;
  // For the retry of a function's statement. RestoreCursors closes those that were opened since. It
  // changes nothing and returns false if one has been closed.
  virtual CursorPositions SaveCursors() const = 0;
  virtual bool RestoreCursors(const CursorPositions& saved) = 0;
  // Between these two, the cursors that running functions have opened so far cannot be named.
  virtual void HideCursors() = 0;
  virtual void ShowCursors() = 0;
  virtual bool is_running() const = 0;
  // How many triggers run, one in the other.
  virtual int trigger_depth() const = 0;
  // See FunctionHost.
  virtual const DdlEvent* ddl_event() const = 0;
};

}  // namespace steno::sql
