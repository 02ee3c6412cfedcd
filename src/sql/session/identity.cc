// Who the session acts as, and what he may do where no statement is planned.
#include "sql/session/routine_runner.h"
#include "sql/session/session_impl.h"
#include "sql/settings/acting_role.h"
#include "sql/types/errors.h"

namespace steno::sql {

RolesPtr SessionImpl::KnownRoles() const {
  RolesPtr roles = services_->catalog->CachedRoles();
  return roles != nullptr ? roles : std::make_shared<const Roles>(StoredRoles());
}

Task<SqlResult<Settings::Actor>> RoutineRunner::FindActor(DescriptorId role) {
  RolesPtr roles = session_.KnownRoles();
  // The cached roles may lack a new one.
  if (roles->Find(role) == nullptr) {
    SqlStatus loaded = co_await session_.LoadRoles();
    CO_RETURN_IF_ERROR(loaded);
    roles = std::exchange(session_.roles_, nullptr);
  }
  co_return Settings::Actor{{role, roles->IsSuperuser(role)}, roles->NameOf(role)};
}

Task<SqlStatus> RoutineRunner::RunAs(DescriptorId owner, Purpose purpose,
                                     std::function<Task<SqlStatus>()> work) {
  if (owner == session_.settings_.user().id) co_return co_await work();
  CO_ASSIGN_OR_RETURN(Settings::Actor actor, co_await FindActor(owner));
  actor.restricted = purpose == Purpose::kMaintenance;
  const ActingRole acting(&session_.settings_, std::move(actor));
  co_return co_await work();
}

Task<SqlStatus> SessionImpl::LoadRoles() {
  // What the transaction has changed only it can see.
  std::unique_ptr<kv::Txn> beside;
  kv::Txn* txn = nullptr;
  if (txn_.changes().changed) {
    txn = txn_.BeginKvIfNeeded();
  } else {
    beside = services_->db->Begin({.label = "roles", .read_only = true});
    txn = beside.get();
  }
  SqlResult<RolesPtr> roles = co_await services_->catalog->LoadRoles(txn);
  if (beside != nullptr) co_await beside->Rollback();
  CO_RETURN_IF_ERROR(roles);
  roles_ = *std::move(roles);
  co_return SqlStatus();
}

SqlResult<Settings::Role> SessionImpl::FindRole(std::string_view setting, const std::string& name) {
  is_proven_ = is_proven_ && roles_ != nullptr;
  const RolesPtr roles = roles_ != nullptr ? std::exchange(roles_, nullptr) : KnownRoles();
  const RoleDescriptor* const role = roles->Find(std::string_view(name));
  if (role == nullptr) {
    return errors::InvalidParameterValue("role \"" + name + "\" does not exist");
  }
  if (setting == "role") {
    if (!roles->IsMember(settings_.session_user().id, role->id)) {
      return errors::InsufficientPrivilege("permission denied to set role \"" + name + "\"");
    }
  } else {
    const RoleDescriptor* const login = roles->Find(std::string_view(options_.user));
    if (login == nullptr || !login->superuser) {
      return errors::InsufficientPrivilege("permission denied to set session authorization \"" +
                                           name + "\"");
    }
  }
  return Settings::Role{role->id, role->superuser};
}

Task<SqlStatus> SessionImpl::ProveIdentity() {
  SqlStatus loaded = co_await LoadRoles();
  CO_RETURN_IF_ERROR(loaded);
  const RolesPtr roles = roles_;
  is_proven_ = true;
  const std::string session_user = settings_.session_user_name();
  const std::string user = settings_.user_name();
  if (session_user != options_.user) {
    CO_RETURN_IF_ERROR(FindRole("session_authorization", session_user));
  }
  roles_ = roles;
  if (user != session_user) CO_RETURN_IF_ERROR(FindRole("role", user));
  roles_ = nullptr;
  if (settings_.user().superuser && !roles->IsSuperuser(settings_.user().id)) {
    co_return errors::InsufficientPrivilege("role \"" + user + "\" is no superuser any more");
  }
  co_return SqlStatus();
}

Task<SqlStatus> SessionImpl::CheckSuperuser(std::string message, DescriptorId or_role) {
  const DescriptorId user = settings_.user().id;
  if (user == kRootRoleId) co_return SqlStatus();
  SqlStatus loaded = co_await LoadRoles();
  CO_RETURN_IF_ERROR(loaded);
  const RolesPtr roles = std::exchange(roles_, nullptr);
  const bool allowed = roles->IsSuperuser(user) || (or_role != 0 && roles->Inherits(user, or_role));
  co_return allowed ? SqlStatus() : errors::InsufficientPrivilege(std::move(message));
}

Task<SqlStatus> SessionImpl::CheckMayUse(CatalogView::Loaded loaded, std::string_view change,
                                         kv::Txn* txn) {
  const DescriptorId user = settings_.user().id;
  const Relation& relation = *loaded.relation;
  const SequencePtr sequence = AsSequence(relation);
  // Who may insert into a table may have the next value of its identity column.
  if (user == kRootRoleId || (sequence->identity && change == "nextval()")) co_return SqlStatus();
  // Nor does its owner wait for a read of the roles, while nobody has taken anything from him.
  const bool as_it_was = loaded.access == nullptr || !loaded.access->acl.has_value();
  if (sequence->owner == user && as_it_was) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await services_->catalog->LoadRoles(txn));
  const RelationAccess none;
  const RelationAccess& access = loaded.access == nullptr ? none : *loaded.access;
  Privileges enough = privilege::kUsage | privilege::kSelect;
  if (change == "nextval()") enough = privilege::kUsage | privilege::kUpdate;
  if (change == "setval()") enough = privilege::kUpdate;
  if ((HeldOnRelation(*roles, user, relation, access).granted & enough) != 0) {
    co_return SqlStatus();
  }
  co_return errors::InsufficientPrivilege("permission denied for sequence " + sequence->name);
}

}  // namespace steno::sql
