// The privileges on built-in objects in one database (ADR 41). They are loaded with the roles. A
// change renews the database's privilege version and is announced to all nodes. root owns them all.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sql/catalog/access/access.h"
#include "sql/catalog/access/builtin_objects.h"

namespace steno::sql {

// Has only the objects whose privileges are not the initial ones. A relation's entry replaces those
// of its columns too. Names that this release does not know are kept.
using BuiltinAcls = std::map<BuiltinObject, Acl>;

// Constant and thread-safe.
class BuiltinAccess {
 public:
  explicit BuiltinAccess(BuiltinAcls acls);

  const BuiltinAcls& acls() const { return acls_; }
  bool has_functions() const { return has_functions_; }
  // nullopt if the object has its initial privileges.
  std::optional<Acl> Changed(const BuiltinObject& object) const;
  // Whether PUBLIC may execute the function, or use the schema or type.
  bool IsOpenToAll(const BuiltinObject& object) const;
  // The result has no list if the relation has its initial privileges.
  const RelationAccess& OfRelation(DescriptorId id) const;

 private:
  BuiltinAcls acls_;
  std::map<DescriptorId, RelationAccess> relations_;
  bool has_functions_ = false;
};

const BuiltinAccess& BuiltinAccessOf(const Roles& roles, DescriptorId database);
bool HaveSameBuiltinAcls(const Roles& a, const Roles& b);

// What a new database has. The first does not cover columns.
Acl InitialAclOf(const BuiltinObject& object);
RelationAccess InitialAccessOf(const TableDescriptor& table);

// The object's privileges, with those of a relation's columns. The list is always set.
RelationAccess AccessOfBuiltin(const BuiltinAcls& acls, const BuiltinObject& object);
void SetAccessOfBuiltin(const BuiltinObject& object, const RelationAccess& access,
                        BuiltinAcls* acls);

// Not for relations, which HeldOnRelation covers.
Roles::Held HeldOnBuiltin(const Roles& roles, DescriptorId database, DescriptorId role,
                          const BuiltinObject& object);
// 42501 unless the role may execute the function, or use the schema or type.
SqlStatus CheckMayUseBuiltin(const Roles& roles, DescriptorId database, DescriptorId role,
                             const BuiltinObject& object);

std::string EncodeBuiltinAcls(const BuiltinAcls& acls);
// nullopt: corrupt, or of an unknown version.
std::optional<BuiltinAcls> DecodeBuiltinAcls(std::string_view bytes);

}  // namespace steno::sql
