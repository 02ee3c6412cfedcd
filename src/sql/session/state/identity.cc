#include "sql/session/state/identity.h"

#include <fmt/format.h>

#include <memory>
#include <vector>

#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/access/session_role.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Fails `txn` if one of `subjects` has changed since the snapshot in which it has read `roles`. Its
// commit would fail too, but by then it would have acted on revoked privileges.
Task<SqlStatus> CheckRolesUnchanged(std::vector<DescriptorId> subjects, RolesPtr roles,
                                    SessionTxn* txn, kv::Db* db) {
  std::erase(subjects, kRootRoleId);
  if (subjects.empty()) co_return SqlStatus();
  std::vector<kv::Key> keys;
  keys.reserve(subjects.size());
  for (const DescriptorId id : subjects) {
    keys.push_back(GuardedKey({id, kv::Timestamp(), Dependency::Kind::kRoles}));
  }
  const std::unique_ptr<kv::Txn> present = db->Begin({.label = "roles", .read_only = true});
  const auto newest = co_await present->MultiGet(std::move(keys), kv::GetOptions());
  co_await present->Rollback();
  if (!newest.has_value()) co_return FromKvError(newest.error());
  const auto& versions = roles->stored().privilege_versions;
  for (size_t i = 0; i < subjects.size(); ++i) {
    const auto known = versions.find(subjects[i]);
    const bool was_stored = known != versions.end() && !known->second.empty();
    const kv::GetResult& now = (*newest)[i];
    const bool has_changed =
        now.value.has_value() ? now.version > txn->read_timestamp() : was_stored;
    if (!has_changed) continue;
    const kv::Error error{.kind = kv::ErrorKind::kRetry,
                          .message = "the session's role has changed"};
    txn->Note(error);
    co_return FromKvError(error);
  }
  co_return SqlStatus();
}

}  // namespace

Identity::Identity(const SessionServices* services, Settings* settings, Transaction* txn,
                   DescriptorId database)
    : services_(*services),
      settings_(*settings),
      txn_(*txn),
      database_(database),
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
  if (roles == followed_) return;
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
  if (beside == nullptr && !txn_.looks_again()) {
    const std::set<DescriptorId> own = {settings_.login_id(), settings_.session_user().id,
                                        settings_.user().id};
    std::vector<DescriptorId> subjects(own.begin(), own.end());
    CO_RETURN_IF_ERROR(co_await CheckRolesUnchanged(std::move(subjects), *roles,
                                                    txn_.BeginKvIfNeeded(), services_.db));
  }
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
  const DescriptorId own = setting == "role" ? settings_.session_user().id : settings_.login_id();
  Claim claim{.user = own, .setting = std::string(setting), .role_name = name};
  if (const SqlStatus allowed = CheckClaim(*roles, claim); !allowed.has_value()) {
    if (!is_current) refused_ = std::move(claim);
    return allowed.error();
  }
  const RoleDescriptor& role = *roles->Find(std::string_view(name));
  claim.role = role.id;
  if (!is_current && role.id != own) claims_.insert(std::move(claim));
  return Settings::Role{role.id, role.superuser};
}

void Identity::ClaimSuperuser(const std::string& setting) {
  const DescriptorId user = settings_.user().id;
  if (user != kRootRoleId) claims_.insert({.user = user, .setting = setting});
}

void Identity::ClaimIfPrivileged(std::string_view name) {
  if (!settings_.user().superuser) return;
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (setting != nullptr && setting->context == SettingDefinition::Context::kSuperuser) {
    ClaimSuperuser(setting->name);
  }
}

SqlStatus Identity::CheckClaim(const Roles& roles, const Claim& claim) const {
  if (!claim.role_name.has_value()) {
    if (roles.IsSuperuser(claim.user)) return {};
    return errors::InsufficientPrivilege(
        fmt::format("permission denied to set parameter \"{}\"", claim.setting));
  }
  const RoleDescriptor* const role = roles.Find(std::string_view(*claim.role_name));
  if (role == nullptr || (claim.role != 0 && role->id != claim.role)) {
    return errors::InvalidParameterValue("role \"" + *claim.role_name + "\" does not exist");
  }
  if (role->id == claim.user) return {};
  const bool is_role = claim.setting == "role";
  if (is_role ? MayBecomeInDatabase(roles, database_, claim.user, role->id)
              : roles.IsSuperuser(claim.user))
    return {};
  return errors::InsufficientPrivilege(fmt::format("permission denied to set {} \"{}\"",
                                                   is_role ? "role" : "session authorization",
                                                   role->name));
}

Task<SqlStatus> Identity::Verify() {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await LoadRoles());
  for (const Claim& claim : claims_) CO_RETURN_IF_ERROR(CheckClaim(*roles, claim));
  claims_.clear();
  co_return SqlStatus();
}

Task<SqlStatus> Identity::VerifyFinally() {
  SqlStatus verified = co_await Verify();
  claims_.clear();
  co_return verified;
}

Task<SqlResult<bool>> Identity::RecheckRefusal() {
  const std::optional<Claim> refused = std::exchange(refused_, std::nullopt);
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await LoadRoles());
  co_return refused.has_value() && CheckClaim(*roles, *refused).has_value();
}

}  // namespace steno::sql
