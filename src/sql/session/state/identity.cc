#include "sql/session/state/identity.h"

#include <fmt/format.h>

#include <memory>

#include "sql/catalog/access/session_role.h"
#include "sql/types/errors.h"

namespace steno::sql {

Identity::Identity(const SessionServices* services, Settings* settings, Transaction* txn)
    : services_(*services),
      settings_(*settings),
      txn_(*txn),
      secret_(CachedRoles()->stored().secret) {}

SqlStatus Identity::CheckNotReplaced(const Roles& roles) const {
  const bool is_same = secret_.empty() || roles.stored().secret == secret_;
  if (is_same || settings_.login_id() == kRootRoleId) return {};
  return errors::Make(sqlstate::kInvalidAuthorization,
                      "a restore has replaced the role of this session")
      .WithHint("Connect again.");
}

Task<SqlStatus> Identity::VerifyNotReplaced() {
  if (settings_.login_id() == kRootRoleId) co_return SqlStatus();
  const std::unique_ptr<kv::Txn> txn = services_.db->Begin({.label = "roles", .read_only = true});
  const SqlResult<RolesPtr> roles = co_await services_.catalog->LoadRoles(txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(roles);
  co_return CheckNotReplaced(**roles);
}

bool Identity::FollowCachedRoles() {
  if (txn_.changes().changed) return true;
  uncommitted_ = nullptr;
  // root cannot be renamed, dropped or demoted.
  if (settings_.login_id() == kRootRoleId && settings_.session_user().id == kRootRoleId &&
      settings_.user().id == kRootRoleId) {
    return true;
  }
  RolesPtr roles = services_.catalog->CachedRolesUnlessOld();
  if (roles == nullptr) return false;
  if (roles != followed_ && !CheckNotReplaced(*roles).has_value()) return false;
  Follow(std::move(roles));
  return true;
}

void Identity::Follow(RolesPtr roles) {
  // Verify has yet to compare what the statement has assumed with the current roles.
  if (roles == followed_ || !is_verified_) return;
  followed_ = std::move(roles);
  settings_.UpdateRoles([this](DescriptorId role) {
    return Settings::Actor{{role, followed_->IsSuperuser(role)}, followed_->NameOf(role)};
  });
}

SqlResult<std::string> Identity::NameOf(DescriptorId role) const {
  if (role == kRootRoleId) return std::string(kRootRole);
  // Planning may have loaded newer roles since the statement began.
  const bool is_own = uncommitted_ != nullptr && uncommitted_->Find(role) != nullptr;
  const RolesPtr roles = is_own ? uncommitted_ : CachedRoles();
  const RoleDescriptor* const found = roles->Find(role);
  if (found == nullptr) return DroppedRole(role);
  return found->name;
}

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
  CO_RETURN_IF_ERROR(roles);
  CO_RETURN_IF_ERROR(CheckNotReplaced(**roles));
  uncommitted_ = beside == nullptr ? *roles : nullptr;
  Follow(*roles);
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
  if (role == kRootRoleId) co_return Settings::Actor{{}, kRootRole};
  RolesPtr roles = services_.catalog->CachedRolesUnlessOld();
  // The cached roles may lack a new one.
  if (roles == nullptr || roles->Find(role) == nullptr) {
    CO_ASSIGN_OR_RETURN(roles, co_await LoadRoles());
  }
  co_return Settings::Actor{{role, roles->IsSuperuser(role)}, roles->NameOf(role)};
}

SqlResult<Settings::Role> Identity::FindRole(std::string_view setting, const std::string& name) {
  RolesPtr roles = std::exchange(current_roles_, nullptr);
  const bool is_current = roles != nullptr;
  if (!is_current) {
    const bool is_own =
        uncommitted_ != nullptr && uncommitted_->Find(std::string_view(name)) != nullptr;
    roles = is_own ? uncommitted_ : CachedRoles();
  }
  const RoleDescriptor* const role = roles->Find(std::string_view(name));
  if (role == nullptr) {
    return errors::InvalidParameterValue("role \"" + name + "\" does not exist");
  }
  RETURN_IF_ERROR(CheckRole(*roles, setting, role->id));
  const DescriptorId own = setting == "role" ? settings_.session_user().id : settings_.login_id();
  if (!is_current && role->id != own) RequireVerification();
  return Settings::Role{role->id, role->superuser};
}

SqlStatus Identity::CheckRole(const Roles& roles, std::string_view setting,
                              DescriptorId role) const {
  const bool is_role = setting == "role";
  const DescriptorId own = is_role ? settings_.session_user().id : settings_.login_id();
  if (role == own) return {};
  if (roles.Find(role) == nullptr) {
    return errors::InvalidParameterValue("role \"" + settings_.user_name() + "\" does not exist");
  }
  if (is_role ? roles.MayBecome(own, role) : roles.IsSuperuser(own)) return {};
  return errors::InsufficientPrivilege(fmt::format("permission denied to set {} \"{}\"",
                                                   is_role ? "role" : "session authorization",
                                                   roles.NameOf(role)));
}

SqlStatus Identity::CheckCurrentRoles(const Roles& roles) const {
  RETURN_IF_ERROR(CheckRole(roles, "session_authorization", settings_.session_user().id));
  RETURN_IF_ERROR(CheckRole(roles, "role", settings_.user().id));
  if (settings_.user().superuser && !roles.IsSuperuser(settings_.user().id)) {
    return errors::InsufficientPrivilege("role \"" + settings_.user_name() +
                                         "\" is no superuser any more");
  }
  return {};
}

Task<SqlStatus> Identity::Verify() {
  CO_ASSIGN_OR_RETURN(RolesPtr roles, co_await LoadRoles());
  is_verified_ = true;
  SqlStatus verified = CheckCurrentRoles(*roles);
  Follow(std::move(roles));
  co_return verified;
}

}  // namespace steno::sql
