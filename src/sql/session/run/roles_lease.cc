#include "sql/session/run/roles_lease.h"

#include <algorithm>

#include "base/status_macros.h"
#include "sql/catalog/catalog.h"
#include "sql/plan/physical.h"
#include "sql/session/state/session_state.h"
#include "sql/session/state/transaction.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Starts a renewal if one is due. Returns whether the node has the lease.
bool KeepRolesLease(SessionState* state) {
  const SessionServices& services = state->services();
  const kv::Timestamp now = services.db->Now();
  if (services.catalog->ClaimRolesRefresh(now)) {
    services.scope->Spawn(services.executor, services.catalog->RefreshRoles(services.db));
  }
  return services.catalog->HasRolesLease(now);
}

}  // namespace

bool NeedsRolesLease(const PlannedStatement& plan, SessionState* state) {
  return plan.trusts_public && plan.dependencies.empty() &&
         state->settings().user().id != kRootRoleId;
}

Task<SqlStatus> AwaitRolesLease(const PlannedStatement* plan, SessionState* state) {
  // A health check such as SELECT now() has to answer without a quorum.
  constexpr int64_t kComputingWaitUsMax = 500'000;
  constexpr int64_t kActingWaitUsMax = 8'000'000;
  constexpr int64_t kPauseUsMin = 500;
  constexpr int64_t kPauseUsMax = 50'000;
  const SessionServices& services = state->services();
  const uint64_t epoch = services.catalog->builtins_epoch();
  const bool acts = plan->has_side_effects || plan->server_topics != 0;
  for (int64_t waited_us = 0; !KeepRolesLease(state);) {
    const int64_t asked_us = services.db->Now().wall_us() - services.catalog->roles_claimed_us();
    if (!acts && std::max(asked_us, waited_us) >= kComputingWaitUsMax) break;
    if (waited_us >= kActingWaitUsMax) {
      co_return errors::Make(sqlstate::kCannotConnectNow,
                             "cannot read the privileges on built-in functions");
    }
    const int64_t pause_us = std::clamp(waited_us / 2, kPauseUsMin, kPauseUsMax);
    CO_RETURN_IF_ERROR(co_await state->Pause(pause_us));
    waited_us += pause_us;
  }
  if (services.catalog->builtins_epoch() == epoch) co_return SqlStatus();
  const kv::Error outdated{.kind = kv::ErrorKind::kGuardFailed,
                           .message = "privileges on built-in objects have changed"};
  state->txn().BeginKvIfNeeded()->Note(outdated);
  co_return FromKvError(outdated);
}

}  // namespace steno::sql
