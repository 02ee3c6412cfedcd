#include "sql/binder/routine/reserved_calls.h"

#include <string>

#include "sql/expr/function.h"
#include "sql/expr/functions/internal_functions.h"
#include "sql/expr/missing_functions.h"

namespace steno::sql {

SqlResult<bool> MayReplaceBuiltIn(const Relation& object, DescriptorId owner, CatalogView* view) {
  if (owner == view->scope().user || owner == kRootRoleId) return true;
  if (view->path().Precedes(view->SchemaName(SchemaOf(object)), "pg_catalog")) return true;
  const Roles* const roles = view->FindRoles(owner);
  if (roles == nullptr) return NeedsLoading();
  return roles->IsSuperuser(owner);
}

SqlResult<bool> IsReservedCall(const RoutineCallText& call, std::span<const TypeId> arguments,
                               const CallCandidate& chosen, CatalogView* view) {
  if (call.procedure || call.name.size() != 1 || chosen.all->id < kFirstUserId) return false;
  const std::string& name = call.name[0];
  if (!FindFunctions(name).empty() || TypeByName(name).has_value()) return false;
  if (!IsMissingFunction(name) && !CallsInternalFunction(name, arguments)) return false;
  ASSIGN_OR_RETURN(const bool is_trusted,
                   MayReplaceBuiltIn(chosen.all, chosen.routine->owner, view));
  if (is_trusted) return false;
  // An application's roles may share a substitute for a function that Steno lacks.
  const Roles* const roles = view->FindRoles(view->scope().user);
  if (roles == nullptr) return NeedsLoading();
  return roles->IsSuperuser(view->scope().user);
}

}  // namespace steno::sql
