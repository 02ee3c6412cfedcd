// Who is a member of whom: GRANT and REVOKE of roles, and the grants of CREATE ROLE.
#pragma once

#include <optional>
#include <vector>

#include "sql/catalog/access/role_rules.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// The rules for the statement's user.
Task<SqlResult<RoleRules>> RoleRulesOf(SchemaContext* context);

struct MembershipChange {
  std::vector<DescriptorId> groups = {};
  std::vector<DescriptorId> members = {};
  bool revoke = false;
  // None: not named. A REVOKE that names one removes only that option.
  std::optional<bool> admin = std::nullopt;
  std::optional<bool> inherit = std::nullopt;
  std::optional<bool> set = std::nullopt;
  std::optional<DescriptorId> granted_by = std::nullopt;
  bool cascade = false;
};
// 42501, 0LP01.
Task<SqlStatus> ChangeMembers(MembershipChange change, RoleRules rules, SchemaContext* context);

// For DROP OWNED, under the rules of PostgreSQL 16: revokes the memberships that these roles have
// granted. Warns of those that the user may not revoke.
Task<SqlStatus> RevokeGrantsBy(std::vector<DescriptorId> grantors, SchemaContext* context);

// Gives the user ADMIN OPTION on a role that it has created, and what createrole_self_grant names.
Task<SqlStatus> GrantToCreator(DescriptorId role, RoleRules rules, SchemaContext* context);

// For a role that becomes a superuser: a creator's grant from before format 8 allows SET ROLE, and
// is reduced to what PostgreSQL gives. ChangePrivilegesOf the role's members must follow.
Task<SqlStatus> RestrictCreatorsOf(DescriptorId role, SchemaContext* context);

// For a database that is being dropped: records the limit of each CREATEROLE of release 0.4 that
// rests on its version alone, unless a superuser drops it. ChangeRoles must follow.
Task<SqlStatus> KeepRoleLimitsOf(DescriptorId database, SchemaContext* context);

}  // namespace steno::sql
