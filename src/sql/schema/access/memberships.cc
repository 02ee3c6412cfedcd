// Since PostgreSQL 16 a role may be a member of another several times, once for each grantor, and
// each grant has options. Under the rules of 15, a statement treats all of them as one.
#include "sql/schema/access/memberships.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "sql/expr/function_host.h"
#include "sql/schema/access/privileges.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlStatus CheckMayGrantRole(const Roles& roles, const RoleRules& rules, DescriptorId group,
                            bool revoke) {
  const bool needs_superuser = roles.IsSuperuser(group) && !roles.IsSuperuser(rules.user());
  if (!needs_superuser && rules.MayGrant(roles, group)) return {};
  const std::string name = roles.NameOf(group);
  if (!rules.limited()) {
    return errors::InsufficientPrivilege(
        needs_superuser ? "must be superuser to alter superusers"
                        : fmt::format("must have admin option on role \"{}\"", name));
  }
  return errors::InsufficientPrivilege(
             fmt::format("permission denied to {} role \"{}\"", revoke ? "revoke" : "grant", name))
      .WithDetail(needs_superuser ? "Only a superuser may change the members of a superuser."
                                  : "This needs ADMIN OPTION on the role.");
}

bool HoldsAdminOption(const RoleDescriptor& role, DescriptorId group) {
  return std::ranges::any_of(role.member_of,
                             [&](const Membership& one) { return one.role == group && one.admin; });
}

// The changes to the members of one group. It works on copies of their descriptors.
class GroupEditor {
 public:
  GroupEditor(const MembershipChange& change, DescriptorId group, const RoleRules& rules,
              const Roles& roles, const SchemaContext& context)
      : change_(change),
        group_(group),
        roles_(roles),
        context_(context),
        limited_(rules.limited()),
        by_grantor_(limited_ || change.inherit.has_value() || change.set.has_value()),
        grantor_(by_grantor_ ? ChooseGrantor(rules.user()) : rules.user()) {}

  SqlStatus Apply(DescriptorId id) {
    if (group_ == kDatabaseOwnerRole || id == kDatabaseOwnerRole) {
      return errors::Make("0LP01",
                          group_ == kDatabaseOwnerRole
                              ? "role \"pg_database_owner\" cannot have explicit members"
                              : "role \"pg_database_owner\" cannot be a member of any role");
    }
    if (!change_.revoke) return Add(&Edit(id));
    Remove(&Edit(id));
    return {};
  }

  const std::map<DescriptorId, RoleDescriptor>& edited() const { return edited_; }

 private:
  RoleDescriptor& Edit(DescriptorId id) {
    return edited_.try_emplace(id, *roles_.Find(id)).first->second;
  }

  // Superusers grant as root. GRANTED BY counts only if that role could make the grant: dumps name
  // roles that the cluster may lack.
  DescriptorId ChooseGrantor(DescriptorId user) const {
    const auto may_be = [&](DescriptorId id) {
      return roles_.Inherits(user, id) && HoldsAdminOption(*roles_.Find(id), group_);
    };
    const std::optional<DescriptorId>& named = change_.granted_by;
    if (named.has_value() && !roles_.IsSuperuser(*named) && may_be(*named)) return *named;
    if (roles_.IsSuperuser(user)) return kRootRoleId;
    if (may_be(user)) return user;
    for (const auto& [id, role] : roles_.all()) {
      if (may_be(id)) return id;
    }
    return user;
  }

  bool IsByGrantor(const Membership& one) const {
    if (one.role != group_) return false;
    if (one.grantor == grantor_) return true;
    return grantor_ == kRootRoleId &&
           (roles_.Find(one.grantor) == nullptr || roles_.IsSuperuser(one.grantor));
  }

  std::string Describe(const RoleDescriptor& member, std::string_view relation) const {
    std::string text =
        fmt::format("role \"{}\" {} role \"{}\"", member.name, relation, roles_.NameOf(group_));
    if (by_grantor_) text += fmt::format(" by role \"{}\"", roles_.NameOf(grantor_));
    return text;
  }

  SqlStatus Add(RoleDescriptor* member) const {
    if (roles_.WithMembers(member->id).contains(group_)) {
      return errors::Make("0LP01", fmt::format("role \"{}\" is a member of role \"{}\"",
                                               roles_.NameOf(group_), member->name));
    }
    std::vector<Membership>& all = member->member_of;
    auto held = std::ranges::find_if(all, [&](const Membership& one) {
      return by_grantor_ ? IsByGrantor(one) : one.role == group_ && one.set;
    });
    const bool is_new = held == all.end();
    if (is_new) {
      held = std::ranges::find_if(all, [&](const Membership& one) { return IsByGrantor(one); });
    }
    Membership now = is_new ? Membership{group_, grantor_} : *held;
    if (is_new && held != all.end()) now.admin = held->admin;
    if (is_new && limited_ && member->inherits) now.inherit = true;
    SetOptions(*member, &now);
    if (held == all.end()) {
      all.push_back(now);
    } else if (std::exchange(*held, now) == now) {
      const char* const relation =
          by_grantor_ ? "has already been granted membership in" : "is already a member of";
      context_.notice("NOTICE", errors::Make("00000", Describe(*member, relation)));
    }
    return {};
  }

  // Whether the grantor is that role, or has its ADMIN OPTION from it, directly or not.
  bool GrantsThrough(DescriptorId role) const {
    std::set<DescriptorId> sources = {grantor_};
    for (std::vector<DescriptorId> open = {grantor_}; !open.empty();) {
      const RoleDescriptor* const source = roles_.Find(open.back());
      open.pop_back();
      if (source == nullptr || source->superuser) continue;
      for (const Membership& one : source->member_of) {
        const bool is_source = one.role == group_ && one.admin;
        if (is_source && sources.insert(one.grantor).second) open.push_back(one.grantor);
      }
    }
    return sources.contains(role);
  }

  void SetOptions(const RoleDescriptor& member, Membership* grant) const {
    // A second ADMIN OPTION that stems from the member would outlast the revocation of the first.
    const bool is_circular = HoldsAdminOption(member, group_) && GrantsThrough(member.id);
    if (!is_circular) grant->admin = change_.admin.value_or(grant->admin);
    grant->set = change_.set.value_or(grant->set);
    if (change_.inherit.has_value()) grant->inherit = change_.inherit;
  }

  void Remove(RoleDescriptor* member) {
    std::vector<Membership>& all = member->member_of;
    const auto is_own = [&](const Membership& one) { return IsByGrantor(one); };
    // A superuser who has made no grant revokes those of others, which PostgreSQL would leave.
    const bool is_superuser_without_grant = grantor_ == kRootRoleId &&
                                            !change_.granted_by.has_value() &&
                                            std::ranges::none_of(all, is_own);
    const bool any_grantor = !by_grantor_ || is_superuser_without_grant;
    const auto is_meant = [&](const Membership& one) {
      return any_grantor ? one.role == group_ : is_own(one);
    };
    if (std::ranges::none_of(all, is_meant)) {
      const char* const relation =
          by_grantor_ ? "has not been granted membership in" : "is not a member of";
      context_.notice("WARNING", errors::Make("01000", Describe(*member, relation)));
      return;
    }
    const bool was_admin = HoldsAdminOption(*member, group_);
    if (change_.admin.has_value() || change_.inherit.has_value() || change_.set.has_value()) {
      for (Membership& one : all) {
        if (!is_meant(one)) continue;
        one.admin = change_.admin.value_or(one.admin);
        one.set = change_.set.value_or(one.set);
        if (change_.inherit.has_value()) one.inherit = change_.inherit;
      }
    } else {
      std::erase_if(all, is_meant);
    }
    if (by_grantor_ && was_admin) RemoveGrantsOf(member->id);
  }

  // If the role has lost ADMIN OPTION: its grant to itself, and with CASCADE those to others.
  void RemoveGrantsOf(DescriptorId grantor) {
    if (roles_.IsSuperuser(grantor) || HoldsAdminOption(Edit(grantor), group_)) return;
    const auto is_dependent = [&](const Membership& one) {
      return one.role == group_ && one.grantor == grantor;
    };
    for (const auto& [id, role] : roles_.all()) {
      if (id != grantor && !change_.cascade) continue;
      if (std::ranges::none_of(role.member_of, is_dependent)) continue;
      const bool was_admin = HoldsAdminOption(Edit(id), group_);
      if (std::erase_if(Edit(id).member_of, is_dependent) > 0 && was_admin) RemoveGrantsOf(id);
    }
  }

  const MembershipChange& change_;
  const DescriptorId group_;
  const Roles& roles_;
  const SchemaContext& context_;
  const bool limited_;
  const bool by_grantor_;
  const DescriptorId grantor_;
  std::map<DescriptorId, RoleDescriptor> edited_;
};

std::optional<bool> NamedOption(const ast::GrantStatement& grant, std::string_view name) {
  if (std::ranges::count(grant.options_off, name) > 0) return false;
  if (std::ranges::count(grant.options_on, name) > 0) return true;
  return std::nullopt;
}

}  // namespace

Task<SqlResult<RoleRules>> RoleRulesOf(SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const InitialSettings settings,
                      co_await LoadInitialSettings(context->txn, /*to_change=*/false));
  const RoleRules::Caller caller{context->scope.user, context->scope.database_id,
                                 context->postgres_version};
  co_return RoleRules(*roles, settings, caller);
}

Task<SqlStatus> ChangeMembers(MembershipChange change, RoleRules rules, SchemaContext* context) {
  for (const DescriptorId group : change.groups) {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    CO_RETURN_IF_ERROR(CheckMayGrantRole(*roles, rules, group, change.revoke));
    GroupEditor editor(change, group, rules, *roles, *context);
    for (const DescriptorId id : change.members) CO_RETURN_IF_ERROR(editor.Apply(id));
    std::set<DescriptorId> affected;
    for (const auto& [id, member] : editor.edited()) {
      if (member == *roles->Find(id)) continue;
      PutRole(context->txn, member);
      affected.merge(roles->WithMembers(id));
    }
    if (affected.empty()) continue;
    if (group == kCreateSubscriptionRole && !change.revoke) {
      context->notice(
          "WARNING", errors::Make("01000", "role \"pg_create_subscription\" has no effect in Steno")
                         .WithDetail("Only superusers may use subscriptions."));
    }
    CO_RETURN_IF_ERROR(
        co_await ChangePrivilegesOf(std::move(affected), RolesChange::kAdds, context));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RevokeGrantsBy(std::vector<DescriptorId> grantors, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RoleRules rules, co_await RoleRulesOf(context));
  if (!rules.limited()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  // The grants of superusers count as root's.
  std::erase_if(grantors, [&](DescriptorId id) { return roles->IsSuperuser(id); });
  bool has_kept = false;
  const auto is_revoked = [&](const Membership& one) {
    if (std::ranges::count(grantors, one.grantor) == 0) return false;
    const bool allowed = CheckMayGrantRole(*roles, rules, one.role, /*revoke=*/true).has_value();
    has_kept |= !allowed;
    return allowed;
  };
  std::set<DescriptorId> affected;
  for (const auto& [id, before] : roles->all()) {
    RoleDescriptor member = before;
    if (std::erase_if(member.member_of, is_revoked) == 0) continue;
    PutRole(context->txn, member);
    affected.merge(roles->WithMembers(id));
  }
  if (has_kept) {
    context->notice("WARNING", errors::Make("01006", "not all memberships could be revoked")
                                   .WithHint("Run the statement as a superuser."));
  }
  if (affected.empty()) co_return SqlStatus();
  co_return co_await ChangePrivilegesOf(std::move(affected), RolesChange::kAdds, context);
}

Task<SqlStatus> GrantToCreator(DescriptorId role, RoleRules rules, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  RoleDescriptor creator = *roles->Find(rules.user());
  if (!rules.limited() || creator.superuser) co_return SqlStatus();
  creator.member_of.push_back({role, kRootRoleId, /*admin=*/true, false, false});
  const std::string wanted =
      absl::AsciiStrToLower(context->eval->session->setting("createrole_self_grant").value_or(""));
  const bool inherit = wanted.find("inherit") != std::string::npos;
  const bool set = wanted.find("set") != std::string::npos;
  if (inherit || set) creator.member_of.push_back({role, creator.id, false, inherit, set});
  PutRole(context->txn, creator);
  co_return co_await ChangePrivilegesOf(roles->WithMembers(creator.id), RolesChange::kAdds,
                                        context);
}

Task<SqlStatus> RestrictCreatorsOf(DescriptorId role, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const InitialSettings settings,
                      co_await LoadInitialSettings(context->txn, /*to_change=*/false));
  const Membership as_creator{role, kRootRoleId, /*admin=*/true};
  for (const auto& [id, member] : roles->all()) {
    if (!member.creates_roles || member.superuser) continue;
    const RoleRules::Caller caller{id, context->scope.database_id, context->postgres_version};
    if (!RoleRules(*roles, settings, caller).limited()) continue;
    RoleDescriptor creator = member;
    if (std::erase(creator.member_of, as_creator) == 0) continue;
    creator.member_of.push_back({role, kRootRoleId, /*admin=*/true, false, false});
    PutRole(context->txn, creator);
    const std::string message =
        fmt::format("role \"{}\" no longer has the privileges of role \"{}\"", creator.name,
                    roles->NameOf(role));
    context->notice("WARNING", errors::Make("01000", message)
                                   .WithHint("Grant the role again if it should be a superuser."));
  }
  co_return SqlStatus();
}

Task<SqlStatus> KeepRoleLimitsOf(DescriptorId database, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (roles->IsSuperuser(context->scope.user)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const InitialSettings before,
                      co_await LoadInitialSettings(context->txn, /*to_change=*/true));
  InitialSettings after = before;
  std::erase_if(after.all, [&](const auto& entry) { return entry.first.database == database; });
  for (const auto& [id, role] : roles->all()) {
    if (!role.creates_roles || role.role_power != RolePower::kUnrecorded) continue;
    const RoleRules::Caller caller{.user = id};
    if (!RoleRules(*roles, before, caller).limited() || RoleRules(*roles, after, caller).limited())
      continue;
    RoleDescriptor limited = role;
    limited.role_power = RolePower::kAdministered;
    PutRole(context->txn, limited);
  }
  co_return SqlStatus();
}

Task<SqlResult<std::string>> GrantRoles(const ast::GrantStatement* grant, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const RoleRules rules, co_await RoleRulesOf(context));
  MembershipChange change{.revoke = grant->revoke,
                          .admin = NamedOption(*grant, "admin"),
                          .inherit = NamedOption(*grant, "inherit"),
                          .set = NamedOption(*grant, "set"),
                          .cascade = grant->behavior == ast::DropBehavior::kCascade};
  if (grant->with_option || grant->option_only) change.admin = grant->with_option;
  if (!grant->granted_by.empty()) {
    const SqlResult<DescriptorId> named = FindRole(*roles, grant->granted_by, *context);
    if (named.has_value()) change.granted_by = *named;
  }
  ast::Names groups;
  for (const ast::GrantStatement::Privilege& group : grant->privileges) {
    if (!group.columns.empty()) {
      co_return errors::Make("0LP01", "column names cannot be included in GRANT/REVOKE ROLE");
    }
    groups.push_back(group.name);
  }
  CO_ASSIGN_OR_RETURN(change.groups, FindRoles(*roles, groups, *context));
  CO_ASSIGN_OR_RETURN(change.members, FindRoles(*roles, grant->roles, *context));
  CO_RETURN_IF_ERROR(co_await ChangeMembers(std::move(change), rules, context));
  co_return SchemaStatementTag(*grant);
}

}  // namespace steno::sql
