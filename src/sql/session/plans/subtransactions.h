// Subtransactions: the only way to end a savepoint, be it the client's or that of a PL/pgSQL block
// with an EXCEPTION clause. Thread-compatible.
#pragma once

#include <cstddef>

#include "sql/session/plans/portals.h"
#include "sql/session/plans/session_catalog.h"

namespace steno::sql {

class Subtransactions {
 public:
  // All outlive it.
  Subtransactions(SessionState* state, SessionCatalog* catalog, Portals* portals)
      : state_(*state), catalog_(*catalog), portals_(*portals) {}

  // Ends the savepoint of that level. What was done in it now belongs to the enclosing one.
  void Release(size_t level);
  // Undoes what was done since the savepoint, which stays. 40001 if the transaction is over.
  Task<SqlStatus> RollbackTo(size_t level);

 private:
  SessionState& state_;
  SessionCatalog& catalog_;
  Portals& portals_;
};

}  // namespace steno::sql
