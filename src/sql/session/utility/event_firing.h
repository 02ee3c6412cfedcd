// EventFiring: runs one DDL statement between the event triggers that want it. Thread-compatible.
//
// The triggers and the statement share a transaction, so a trigger's error undoes the statement,
// and a retry repeats all of them. CREATE INDEX CONCURRENTLY commits by itself. As in PostgreSQL,
// the triggers of its start commit before it, and those of its end run in a later transaction.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sql/catalog/objects/event_triggers.h"
#include "sql/expr/ddl_event.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/session/utility/handlers.h"

namespace steno::sql {

class EventFiring {
 public:
  struct Parts {
    SessionState* state;
    SessionCatalog* catalog;
    RoutineRunner* routines;
    Committer* committer;
  };
  // Runs the statement and returns its tag. `effects` may be null. With `atomic`, it must not
  // commit any work by itself.
  using Define = std::function<Task<SqlResult<std::string>>(DdlEffects* effects, bool atomic)>;

  // All outlive it.
  EventFiring(const DdlEvents* events, Parts parts)
      : events_(*events), parts_(parts), state_(*parts.state) {}

  // `may_commit`: the statement is all that its transaction does.
  Task<SqlResult<std::string>> Run(Define define, bool may_commit);

 private:
  bool IsEnabled() const;
  // The triggers of all events that want the statement, as the transaction sees them now.
  Task<SqlResult<EventTriggers>> Load();
  Task<SqlStatus> Fire(const DdlEvent* event);
  Task<SqlStatus> FireStart();
  // `before` may be null.
  Task<SqlStatus> FireEnd(const DdlEffects* effects, const CatalogSnapshot* before);
  // Commits the transaction after `work`, and repeats both after a conflict.
  Task<SqlStatus> CommitWith(std::function<Task<SqlStatus>()> work);

  const DdlEvents& events_;
  const Parts parts_;
  SessionState& state_;
};

}  // namespace steno::sql
