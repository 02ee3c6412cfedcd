#pragma once

#include <cstdint>

namespace steno::sql {

// What the client's current message has done that a rollback does not undo, and a retry would
// repeat.
class LastingEffects {
 public:
  // For example, it has called an advisory lock or coordination function, or a procedure has
  // committed.
  void NoteIrreversible() { irreversible_ = true; }
  bool irreversible() const { return irreversible_; }

  // A function has changed the session's cursors or prepared statements, so the statements around
  // it cannot run again. `lasts`: the end of the transaction does not undo it either.
  void NoteSessionChange(bool lasts) {
    ++session_changes_;
    if (lasts) irreversible_ = changed_session_ = true;
  }
  // Whether there was such a change that lasts.
  bool changed_session() const { return changed_session_; }
  // Counts those of all messages.
  int64_t session_changes() const { return session_changes_; }

  void EndMessage() { irreversible_ = changed_session_ = false; }

 private:
  bool irreversible_ = false;
  bool changed_session_ = false;
  int64_t session_changes_ = 0;
};

}  // namespace steno::sql
