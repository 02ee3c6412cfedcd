#include "sql/binder/routine/routine_access.h"

#include <string>

#include "sql/catalog/access/database_owner.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus CheckMayExecute(CatalogView* view, DescriptorId user, const RoutineDescriptor& all,
                          DescriptorId oid) {
  if (user == kRootRoleId) return {};
  const RelationAccess& access = view->AccessOf(all.id);
  const PastAccess* const past = access.past.get();
  if (past == nullptr && !access.columns.contains(oid)) return {};
  const Roles* const roles = view->FindRoles(user);
  if (roles == nullptr) return NeedsLoading();
  if (roles->IsSuperuser(user)) return {};
  const auto may = [&](const Roles& of, const Routine& routine, const RelationAccess& by) {
    const auto acl = by.columns.find(routine.oid);
    return acl == by.columns.end() || of.IsSuperuser(user) ||
           (HeldInDatabase(of, all.database_id, user, routine.owner, acl->second).granted &
            privilege::kExecute) != 0;
  };
  const bool allowed =
      may(*roles, *all.Find(oid), access) &&
      (past == nullptr || may(*past->roles, *AsRoutine(past->relation)->Find(oid), past->access));
  if (allowed) return {};
  return errors::InsufficientPrivilege("permission denied for function " +
                                       std::string(RoutineName(all)));
}

}  // namespace steno::sql
