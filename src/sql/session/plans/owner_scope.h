// OwnerScope: makes a session act as the role that TableOwners chooses, from Enter until it is
// destroyed, and then undoes the settings that the role's code has changed.
//
// This is not a restricted operation, which could not defer triggers. RoutineRunner restricts each
// function instead. Thread-compatible.
#pragma once

#include <optional>

#include "sql/session/plans/table_owners.h"
#include "sql/session/state/session_state.h"
#include "sql/settings/acting_role.h"

namespace steno::sql {

class OwnerScope {
 public:
  // `state` outlives it.
  explicit OwnerScope(SessionState* state) : state_(*state) {}
  ~OwnerScope() {
    if (!role_.has_value()) return;
    state_.settings().RollbackTo(mark_);
    role_.reset();
    state_.RefreshFormat();
  }
  OwnerScope(const OwnerScope&) = delete;

  // Called at most once.
  Task<SqlStatus> Enter(TableOwners* owners) {
    CO_RETURN_IF_ERROR(co_await owners->CheckPartitions(&state_.identity()));
    CO_ASSIGN_OR_RETURN(auto actor, co_await owners->FindActor(&state_.identity()));
    mark_ = state_.settings().Mark();
    if (actor.has_value()) role_.emplace(&state_.settings(), *std::move(actor));
    owners->set_chosen_role(state_.settings().user().id);
    co_return SqlStatus();
  }

 private:
  SessionState& state_;
  std::optional<ActingRole> role_;
  size_t mark_ = 0;
};

}  // namespace steno::sql
