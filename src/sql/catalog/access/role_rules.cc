#include "sql/catalog/access/role_rules.h"

#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"
#include "kv/api/cluster_settings.h"

namespace steno::sql {
namespace {

constexpr int64_t kFirstLimitedVersion = 16;

bool IsLimitedCaller(const Roles& roles, const InitialSettings& settings,
                     const RoleRules::Caller& caller) {
  if (caller.version >= kFirstLimitedVersion) return true;
  const RoleDescriptor* const user = roles.Find(caller.user);
  const bool is_administrator = user != nullptr && user->creates_roles && !user->superuser;
  if (is_administrator && user->role_power == RolePower::kAdministered) return true;
  return std::ranges::any_of(settings.all, [&](const auto& entry) {
    const InitialSettings::Whom& whom = entry.first;
    if (whom.role != 0 && whom.role != caller.user) return false;
    if (!ChoosesLimitedRoles(entry.second)) return false;
    if (whom.database == 0 || whom.database == caller.database) return true;
    return is_administrator && (user->role_power == RolePower::kUnrecorded ||
                                roles.OwnsPlace(caller.user, whom.database));
  });
}

}  // namespace

bool ChoosesLimitedRoles(const InitialSettings::Values& values) {
  const auto found = values.find(std::string(kv::kPostgresVersion.name));
  if (found == values.end()) return false;
  // The text is as it was written, which need not be a plain integer.
  int64_t version = 0;
  return !absl::SimpleAtoi(found->second, &version) || version >= kFirstLimitedVersion;
}

bool HasLimitsByDatabase(const Roles& roles) {
  return std::ranges::any_of(roles.all(), [](const auto& entry) {
    const RoleDescriptor& role = entry.second;
    return role.creates_roles && !role.superuser && role.role_power != RolePower::kAdministered;
  });
}

bool HasPowerOfOwner(const Roles& roles, DescriptorId user, DescriptorId owner,
                     DescriptorId database) {
  if (owner == kDatabaseOwnerRole) owner = roles.PlaceOf(database).owner;
  return roles.Inherits(user, owner) || roles.MayBecome(user, owner);
}

RoleRules::RoleRules(const Roles& roles, const InitialSettings& settings, const Caller& caller)
    : user_(caller.user), limited_(IsLimitedCaller(roles, settings, caller)) {}

bool RoleRules::MayManage(const Roles& roles, DescriptorId role) const {
  const RoleDescriptor* const user = roles.Find(user_);
  if (user == nullptr) return false;
  return user->superuser || (user->creates_roles && (!limited_ || roles.Administers(user_, role)));
}

bool RoleRules::MayGrant(const Roles& roles, DescriptorId role) const {
  if (roles.IsSuperuser(user_) || (!limited_ && MayManage(roles, role))) return true;
  // A membership without INHERIT and SET does not pass on the ADMIN OPTION of its group.
  return std::ranges::any_of(roles.all(), [&](const auto& entry) {
    const auto is_admin = [&](const Membership& one) { return one.role == role && one.admin; };
    return std::ranges::any_of(entry.second.member_of, is_admin) &&
           (roles.Inherits(user_, entry.first) || roles.MayBecome(user_, entry.first));
  });
}

}  // namespace steno::sql
