#include "sql/session/state/context_scope.h"

#include <utility>

#include "base/check.h"
#include "base/status_macros.h"

namespace steno::sql {

RunContext CurrentContext(const SessionState& state) {
  return {.role = state.settings().user().id,
          .search_path = {state.ShowSetting("search_path").value_or(""), state.search_path()},
          .settings = CarriedSettings::Of(state.settings()),
          .savepoints = state.txn().savepoints().depth()};
}

Task<SqlStatus> ContextScope::Enter(const RunContext* context, Trigger trigger) {
  CHECK(context->role != kNoRole);
  Settings& settings = state_.settings();
  const bool is_other_role = context->role != settings.user().id;
  if (!is_other_role && trigger == Trigger::kRequest) co_return SqlStatus();
  const bool is_isolated = is_other_role && ActingRole::IsInForce(settings);
  if (is_other_role) {
    CO_ASSIGN_OR_RETURN(Settings::Actor actor, co_await state_.identity().FindActor(context->role));
    // The interrupted code relies on its temporary tables, prepared statements and cursors.
    actor.restricted = is_isolated;
    role_.emplace(&settings, std::move(actor));
    state_.routines().HideCursors();
  }
  settings_.emplace(&settings, context->settings, is_isolated);
  outer_path_ = state_.function_path();
  outer_names_ = state_.names();
  if (state_.search_path() != context->search_path.schemas) {
    state_.function_path() = context->search_path;
  }
  was_client_format_held_ = state_.client_format().Hold(true);
  state_.RefreshFormat();
  co_return SqlStatus();
}

ContextScope::~ContextScope() {
  if (!settings_.has_value()) return;
  if (role_.has_value()) state_.routines().ShowCursors();
  settings_.reset();
  // Names print as the outer path has them.
  if (state_.function_path() != outer_path_) state_.set_names(std::move(outer_names_));
  state_.function_path() = std::move(outer_path_);
  state_.client_format().Hold(was_client_format_held_);
  state_.RefreshFormat();
}

}  // namespace steno::sql
