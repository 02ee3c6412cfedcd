// What others than its owner may do with a relation, and with which of its rows; and the records of
// the catalog about who may do what, as bytes. They stand beside the descriptors, which nodes of
// older releases read on their own.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/access/acl.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/descriptor.h"

namespace steno::sql {

// CREATE POLICY.
struct Policy {
  DescriptorId oid = 0;
  std::string name;
  char command = '*';  // as pg_policy.polcmd: r, a, w, d
  bool permissive = true;
  std::vector<DescriptorId> roles;  // empty: everybody
  // Conditions on rows, with markers in place of the names of columns; empty: none.
  StoredSql visible;  // USING
  StoredSql allowed;  // WITH CHECK
  friend bool operator==(const Policy&, const Policy&) = default;
};

struct PastAccess;

struct RelationAccess {
  std::optional<Acl> acl;           // none: DefaultAcl
  std::map<uint32_t, Acl> columns;  // by id, beside `acl`
  bool as_invoker = false;  // a view WITH (security_invoker): what it shows is not its owner's
  bool row_security = false;
  bool forced_row_security = false;  // for the owner, too
  std::vector<Policy> policies;      // by name
  // Not stored. Set if the relation is read at a past time; all other members are today's.
  std::shared_ptr<const PastAccess> past;

  // A view WITH (security_barrier). It shares a flag that only tables use.
  bool is_barrier() const { return forced_row_security; }
  void set_barrier(bool barrier) { forced_row_security = barrier; }

  friend bool operator==(const RelationAccess&, const RelationAccess&) = default;
};

// A historical read needs access both at its time and today.
struct PastAccess {
  Relation relation;  // with its owner and schema of that time
  RelationAccess access;
  RolesPtr roles;
  DescriptorId last_schema = 0;
  RolesPtr last_roles;  // of the moment before the relation was dropped; null if it still exists
};

// What a role may do with the relation as a whole, and with a column of it.
Roles::Held HeldOnRelation(const Roles& roles, DescriptorId role, const Relation& relation,
                           const RelationAccess& access);
Roles::Held HeldOnColumn(const Roles& roles, DescriptorId role, const Relation& relation,
                         const RelationAccess& access, uint32_t column);
DescriptorId OwnerOf(const Relation& relation);
ObjectClass ClassOf(const Relation& relation);
// The number by which RelationAccess::columns knows the column; 0: there is none.
uint32_t ColumnNumberOf(const Relation& relation, std::string_view name);
// Returns true if `number` is positive and the relation has no such column, or no longer.
bool LacksColumn(const Relation& relation, int number);
// What holds for the relation: `access.acl`, or the default.
Acl AclOf(const Relation& relation, const RelationAccess& access);

// Whether the table's policies limit the rows that the user sees.
bool PoliciesHold(const Roles& roles, DescriptorId user, const TableDescriptor& table,
                  const RelationAccess& access);

std::string EncodeRole(const RoleDescriptor& role);
std::string EncodePlace(const PlaceAccess& place);
std::string EncodeDefaults(const std::vector<DefaultPrivileges>& defaults);
std::string EncodeRelationAccess(const RelationAccess& access);
// nullopt: damaged, or of a version that this build does not know.
std::optional<RoleDescriptor> DecodeRole(std::string_view bytes);
std::optional<PlaceAccess> DecodePlace(std::string_view bytes);
std::optional<std::vector<DefaultPrivileges>> DecodeDefaults(std::string_view bytes);
std::optional<RelationAccess> DecodeRelationAccess(std::string_view bytes);

}  // namespace steno::sql
