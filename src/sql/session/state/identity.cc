#include "sql/session/state/identity.h"

#include <memory>

#include "sql/types/errors.h"

namespace steno::sql {

RolesPtr Identity::CachedRoles() const {
  RolesPtr roles = services_.catalog->CachedRoles();
  return roles != nullptr ? roles : std::make_shared<const Roles>(StoredRoles());
}

Task<SqlResult<RolesPtr>> Identity::LoadRoles() {
  // What the transaction has changed only it can see.
  std::unique_ptr<kv::Txn> beside;
  kv::Txn* txn = nullptr;
  if (txn_.changes().changed) {
    txn = txn_.BeginKvIfNeeded();
  } else {
    beside = services_.db->Begin({.label = "roles", .read_only = true});
    txn = beside.get();
  }
  SqlResult<RolesPtr> roles = co_await services_.catalog->LoadRoles(txn);
  if (beside != nullptr) co_await beside->Rollback();
  co_return roles;
}

Task<SqlStatus> Identity::CheckSuperuser(std::string message, DescriptorId or_role) {
  const DescriptorId user = settings_.user().id;
  if (user == kRootRoleId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await LoadRoles());
  const bool allowed = roles->IsSuperuser(user) || (or_role != 0 && roles->Inherits(user, or_role));
  co_return allowed ? SqlStatus() : errors::InsufficientPrivilege(std::move(message));
}

Task<SqlResult<Settings::Actor>> Identity::FindActor(DescriptorId role) {
  RolesPtr roles = CachedRoles();
  // The cached roles may lack a new one.
  if (roles->Find(role) == nullptr) {
    CO_ASSIGN_OR_RETURN(roles, co_await LoadRoles());
  }
  co_return Settings::Actor{{role, roles->IsSuperuser(role)}, roles->NameOf(role)};
}

SqlResult<Settings::Role> Identity::FindRole(std::string_view setting, const std::string& name) {
  const RolesPtr current = std::exchange(current_roles_, nullptr);
  if (current == nullptr) RequireVerification();
  return CheckRole(current != nullptr ? *current : *CachedRoles(), setting, name);
}

SqlResult<Settings::Role> Identity::CheckRole(const Roles& roles, std::string_view setting,
                                              const std::string& name) const {
  const RoleDescriptor* const role = roles.Find(std::string_view(name));
  if (role == nullptr) {
    return errors::InvalidParameterValue("role \"" + name + "\" does not exist");
  }
  if (setting == "role") {
    if (!roles.IsMember(settings_.session_user().id, role->id)) {
      return errors::InsufficientPrivilege("permission denied to set role \"" + name + "\"");
    }
  } else {
    const RoleDescriptor* const login = roles.Find(std::string_view(login_name_));
    if (login == nullptr || !login->superuser) {
      return errors::InsufficientPrivilege("permission denied to set session authorization \"" +
                                           name + "\"");
    }
  }
  return Settings::Role{role->id, role->superuser};
}

Task<SqlStatus> Identity::Verify() {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await LoadRoles());
  is_verified_ = true;
  const std::string& session_user = settings_.session_user_name();
  const std::string& user = settings_.user_name();
  if (session_user != login_name_) {
    CO_RETURN_IF_ERROR(CheckRole(*roles, "session_authorization", session_user));
  }
  if (user != session_user) CO_RETURN_IF_ERROR(CheckRole(*roles, "role", user));
  if (settings_.user().superuser && !roles->IsSuperuser(settings_.user().id)) {
    co_return errors::InsufficientPrivilege("role \"" + user + "\" is no superuser any more");
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
