#pragma once

#include <cstdint>

#include "sql/types/errors.h"

namespace steno::sql {

// What the client's current message has done that a rollback does not undo, and a retry would
// repeat.
class LastingEffects {
 public:
  // The message must not run again: a procedure has committed, say.
  // A later message may still replay the transaction.
  void NoteIrreversible() { irreversible_ = true; }
  bool irreversible() const { return irreversible_; }
  // The message has taken a lock or read outside its transaction, perhaps after a wait. A retry
  // does no harm.
  void NoteObservation() { has_observed_ = true; }
  // Whether later statements should see what others have committed meanwhile.
  bool may_have_waited() const { return has_observed_ || irreversible_; }

  // Called before an effect that no rollback undoes. It ends all retries and replays of the
  // transaction, and unless it `is_idempotent`, those of its statement too. Fails with 40001 in a
  // replay, whose first run cannot have had such an effect.
  SqlStatus BeginLasting(bool is_idempotent) {
    if (is_replaying_) {
      return errors::SerializationFailure("a replayed statement would have a lasting effect");
    }
    irreversible_ = has_lasting_ = true;
    if (!is_idempotent) ++session_changes_;
    return {};
  }
  void set_replaying(bool is_replaying) { is_replaying_ = is_replaying; }

  // A function has changed the session's cursors or prepared statements, so the statements around
  // it cannot run again. `lasts`: the end of the transaction does not undo it either.
  void NoteSessionChange(bool lasts) {
    ++session_changes_;
    if (lasts) irreversible_ = has_lasting_ = true;
  }
  // Whether there was an effect or a change that outlasts the transaction.
  bool has_lasting() const { return has_lasting_; }
  // Counts those of all messages.
  int64_t session_changes() const { return session_changes_; }

  void EndMessage() { irreversible_ = has_lasting_ = has_observed_ = false; }

 private:
  bool irreversible_ = false;
  bool has_observed_ = false;
  bool has_lasting_ = false;
  bool is_replaying_ = false;
  int64_t session_changes_ = 0;
};

}  // namespace steno::sql
