// Roles: who is who, and what follows from that. With them what schemas and databases let them do,
// as that is asked wherever a name is looked up. Constant once made, and thread-safe.
//
//   Catalog::LoadRoles ─► Roles ─► binder (may ann read t?), schema (may she drop it?), functions
//
// root and the predefined roles are there without having been stored: a cluster that is older than
// roles has none.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/access/acl.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// The OIDs of PostgreSQL 15.
inline constexpr DescriptorId kMonitorRole = 3373;
inline constexpr DescriptorId kReadAllStatsRole = 3375;
inline constexpr DescriptorId kSignalBackendRole = 4200;
inline constexpr DescriptorId kCheckpointRole = 4544;
inline constexpr DescriptorId kDatabaseOwnerRole = 6171;
inline constexpr DescriptorId kReadAllDataRole = 6181;
inline constexpr DescriptorId kWriteAllDataRole = 6182;
// Roles that PostgreSQL 16 and 17 added.
inline constexpr DescriptorId kCreateSubscriptionRole = 6304;
inline constexpr DescriptorId kMaintainRole = 6337;

// Its members may use locks, elections and logs. PostgreSQL has no such role.
inline constexpr DescriptorId kCoordinationRole = 9100;

inline constexpr int kOldestRoleVersion = 15;
// The first version of PostgreSQL that has this predefined role; kOldestRoleVersion for all others.
int FirstVersionOfRole(DescriptorId role);

// One grant of a role.
struct Membership {
  DescriptorId role = 0;
  DescriptorId grantor = kRootRoleId;
  bool admin = false;
  std::optional<bool> inherit = std::nullopt;  // none: as the member's attribute INHERIT says
  bool set = true;                             // it allows SET ROLE
  friend bool operator==(const Membership&, const Membership&) = default;
};

// The roles that CREATEROLE reached in the session that gave it: see role_rules.h.
enum class RolePower : uint8_t { kUnrecorded = 0, kAll = 1, kAdministered = 2 };

struct RoleDescriptor {
  DescriptorId id = 0;
  std::string name;
  bool superuser = false;
  bool inherits = true;
  bool creates_roles = false;
  bool creates_databases = false;
  bool logs_in = false;
  bool replicates = false;
  bool bypasses_rows = false;  // BYPASSRLS
  int32_t connections_max = -1;
  std::string password;  // auth/verifier.h; empty: none
  // Micros since 2000, until when the password is good; the largest and smallest are infinity.
  std::optional<int64_t> valid_until;
  std::vector<Membership> member_of;
  RolePower role_power = RolePower::kUnrecorded;

  friend bool operator==(const RoleDescriptor&, const RoleDescriptor&) = default;
};

// The rights on a schema or a database.
struct PlaceAccess {
  DescriptorId database = 0;  // that a schema is in
  DescriptorId owner = kRootRoleId;
  std::optional<Acl> acl;  // none: DefaultAcl
  friend bool operator==(const PlaceAccess&, const PlaceAccess&) = default;
};

// ALTER DEFAULT PRIVILEGES: of what `role` makes from now on.
struct DefaultPrivileges {
  DescriptorId role = 0;
  DescriptorId schema = 0;  // 0: everywhere, in place of DefaultAcl; else on top of it
  ObjectClass object = ObjectClass::kTable;
  Acl acl;
  friend bool operator==(const DefaultPrivileges&, const DefaultPrivileges&) = default;
};

class BuiltinAccess;  // builtin_access.h

// What the catalog has stored.
struct StoredRoles {
  std::vector<RoleDescriptor> roles;
  std::map<DescriptorId, PlaceAccess> places;
  std::vector<DefaultPrivileges> defaults;
  std::map<DescriptorId, std::shared_ptr<const BuiltinAccess>> builtins;  // by database
  std::string secret;         // of the cluster, for who must not learn which roles there are
  kv::Timestamp changed_at;   // zero: never, or by the transaction that asks
  kv::Timestamp extended_at;  // when something was added that changes nothing for others
  // By role: when its attributes or direct or indirect memberships last changed. By database: when
  // a privilege on it or on one of its schemas was last revoked. A role or database from before
  // format 7 has none until its first change, which also moves `changed_at`.
  std::map<DescriptorId, kv::Timestamp> privilege_versions;
};

class Roles {
 public:
  explicit Roles(StoredRoles stored);

  const RoleDescriptor* Find(DescriptorId id) const;
  const RoleDescriptor* Find(std::string_view name) const;
  const std::map<DescriptorId, RoleDescriptor>& all() const { return roles_; }
  // "unknown (OID=7)" for one that is none.
  std::string NameOf(DescriptorId id) const;
  const StoredRoles& stored() const { return stored_; }

  bool IsSuperuser(DescriptorId role) const;
  // Directly or not, and whatever the options of the grants are.
  bool IsMember(DescriptorId role, DescriptorId of) const;
  // Whether it may become the other, by SET ROLE.
  bool MayBecome(DescriptorId role, DescriptorId other) const;
  // Whether it has what the other has without that.
  bool Inherits(DescriptorId role, DescriptorId of) const;
  // Returns the role and its direct and indirect members.
  std::set<DescriptorId> WithMembers(DescriptorId role) const;
  // Whether it may make others members.
  bool Administers(DescriptorId role, DescriptorId of) const;

  struct Held {
    Privileges granted = 0;
    Privileges grantable = 0;
  };
  Held HeldBy(DescriptorId role, DescriptorId owner, const Acl& acl) const;
  // As whom the role grants or revokes, and which of `wanted` it may.
  struct Grantor {
    DescriptorId role = 0;
    Privileges may = 0;
  };
  Grantor BestGrantor(DescriptorId role, DescriptorId owner, const Acl& acl,
                      Privileges wanted) const;

  // Schemas and databases. pg_database_owner stands for who owns the database.
  PlaceAccess PlaceOf(DescriptorId id) const;
  Acl AclOfPlace(DescriptorId id) const;
  bool MayUse(DescriptorId role, DescriptorId place, Privileges what) const;
  bool OwnsPlace(DescriptorId role, DescriptorId place) const;

  // What holds for something new; nullopt: DefaultAcl.
  std::optional<Acl> AclOfNew(DescriptorId owner, DescriptorId schema, ObjectClass object) const;

 private:
  enum class Path { kAnyGrant, kInherit, kSet };
  bool Reaches(DescriptorId role, DescriptorId of, Path path) const;
  DescriptorId OwnerOfDatabaseOf(DescriptorId place) const;

  StoredRoles stored_;
  std::map<DescriptorId, RoleDescriptor> roles_;
  std::map<std::string, DescriptorId, std::less<>> ids_;
};
using RolesPtr = std::shared_ptr<const Roles>;

// Adds what the item grants. 0L000 where it would give somebody back what rests on him.
SqlStatus AddToAcl(const AclItem& item, DescriptorId owner, const Roles& roles, Acl* acl);
// Takes away what the item has, and with `cascade` what rests on it; else 2BP01.
SqlStatus TakeFromAcl(const AclItem& item, DescriptorId owner, bool cascade, const Roles& roles,
                      Acl* acl);

}  // namespace steno::sql
