// Which roles a user may manage. In PostgreSQL 15, CREATEROLE reaches every role but the
// superusers; since 16, only those on which the user has ADMIN OPTION.
//
// A role that gets CREATEROLE is limited for good (RolePower::kAdministered). Release 0.5 recorded
// that only in a session of version 16 or later, and earlier releases recorded nothing. Roles are
// shared by all databases, and any session can choose its version. So a version of 16 or later
// limits the other roles if it is that of
//   - the session, the current database or the cluster;
//   - any database, if nothing is recorded;
//   - a database that the user owns.
// Pure.
#pragma once

#include <cstdint>

#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/access/roles.h"

namespace steno::sql {

// Whether the values choose PostgreSQL 16 or later.
bool ChoosesLimitedRoles(const InitialSettings::Values& values);
// Whether some role's CREATEROLE is limited only for as long as databases report such a version.
bool HasLimitsByDatabase(const Roles& roles);
// Whether the user has the owner's privileges in the database, or may become the owner. If not, the
// user's search_path must not choose what the owner's code calls during maintenance.
bool HasPowerOfOwner(const Roles& roles, DescriptorId user, DescriptorId owner,
                     DescriptorId database);

class RoleRules {
 public:
  struct Caller {
    DescriptorId user = 0;
    DescriptorId database = 0;
    int64_t version = 0;  // the higher of the session's and the cluster's
  };
  RoleRules(const Roles& roles, const InitialSettings& settings, const Caller& caller);

  DescriptorId user() const { return user_; }
  // Whether the rules of PostgreSQL 16 apply.
  bool limited() const { return limited_; }
  // Whether the user may alter, rename or drop the role. Callers protect superusers themselves.
  bool MayManage(const Roles& roles, DescriptorId role) const;
  // The same for granting and revoking it.
  bool MayGrant(const Roles& roles, DescriptorId role) const;

 private:
  DescriptorId user_;
  bool limited_;
};

}  // namespace steno::sql
