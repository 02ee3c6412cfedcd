// ContextScope: makes a session run in a RunContext, from Enter until it is destroyed.
//
// Code of another role than the current one cannot reach the cursors of the running functions. If
// it interrupts code that runs as its owner, it cannot change that code's settings either.
// Thread-compatible.
#pragma once

#include <optional>

#include "sql/session/state/run_context.h"
#include "sql/session/state/session_state.h"
#include "sql/settings/acting_role.h"

namespace steno::sql {

RunContext CurrentContext(const SessionState& state);

class ContextScope {
 public:
  enum class Trigger {
    // FETCH, the commit of a cursor WITH HOLD, or the firing of deferred triggers. If the role is
    // still the same, the work runs with the current settings, as in PostgreSQL.
    kRequest,
    // The server has to run the work before anybody asks for it.
    kAhead,
  };

  // `state` outlives it.
  explicit ContextScope(SessionState* state) : state_(*state) {}
  ~ContextScope();
  ContextScope(const ContextScope&) = delete;

  // Called at most once.
  Task<SqlStatus> Enter(const RunContext* context, Trigger trigger);

 private:
  SessionState& state_;
  std::optional<ActingRole> role_;
  std::optional<CarriedSettings> settings_;
  std::optional<FunctionPath> outer_path_;
  LoadedCatalogPtr outer_names_;
  bool was_client_format_held_ = false;
};

}  // namespace steno::sql
