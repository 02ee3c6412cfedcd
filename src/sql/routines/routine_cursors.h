// RoutineCursors: connects the cursors of running functions (plpgsql/cursors.h) with the portals of
// their session. Thread-compatible.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sql/plpgsql/cursors.h"
#include "sql/session/plans/portals.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

class RoutineCursors {
 public:
  // Both outlive it.
  RoutineCursors(SessionState* state, Portals* portals) : state_(*state), portals_(*portals) {}

  plpgsql::Cursors& running() { return running_; }
  bool IsInSession(const std::string& name) const { return portals_.Find(name) != nullptr; }
  // Whether a function must not give a cursor this name.
  bool IsTaken(const std::string& name) const;
  // Whether the session's cursor outlives the transaction, whatever becomes of that.
  bool IsHeld(const std::string& name) const;
  // Whether a function has opened it within the client's current statement, as a retry would again.
  bool IsOfThisStatement(const std::string& name) const;
  // Called when the outermost function ends. Its open cursors become the session's if it succeeded.
  SqlStatus HandOver(bool succeeded);
  void AfterRelease();
  void AfterRollbackTo(size_t level);
  // Called for the rows of a statement in a procedure that may end its transaction.
  void WatchRollback(const ast::Statement& statement, plpgsql::Rows* rows);
  // Closes all cursors except those of loops.
  void AfterEndInProcedure(bool committed);
  // See SessionRoutines::SaveCursors.
  CursorPositions Save() const;
  bool Restore(const CursorPositions& saved);
  // See SessionRoutines::HideCursors.
  void Hide();
  void Show();

  // WHERE CURRENT OF looks for a portal with the name of the variable. This adds one, which is on
  // the same row as the variable's cursor, until TakeBack.
  SqlStatus Lend(const std::string& variable, const plpgsql::Slot& slot);
  void TakeBack(const std::string& variable) { portals_.Erase(variable); }

 private:
  SqlResult<Portal> PortalAt(const std::string& name, const plpgsql::OpenCursor& cursor) const;

  SessionState& state_;
  Portals& portals_;
  plpgsql::Cursors running_;
  std::shared_ptr<bool> transaction_rolled_back_;  // see Rows::rolled_back; may be null
  std::vector<std::map<std::string, plpgsql::OpenCursor>> hidden_;
};

}  // namespace steno::sql
