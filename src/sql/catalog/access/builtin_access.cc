#include "sql/catalog/access/builtin_access.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/record_bytes.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kBuiltinAclsVersion = 1;

// Relations of the system that hold secrets, or files of the machine.
bool IsConfidential(std::string_view name) {
  constexpr std::string_view kNames[] = {"pg_authid",         "pg_backend_memory_contexts",
                                         "pg_config",         "pg_file_settings",
                                         "pg_hba_file_rules", "pg_ident_file_mappings",
                                         "pg_largeobject",    "pg_replication_origin_status",
                                         "pg_shadow",         "pg_shmem_allocations",
                                         "pg_statistic",      "pg_statistic_ext_data",
                                         "pg_subscription",   "pg_user_mapping"};
  return std::ranges::count(kNames, name) > 0;
}

RelationAccess InitialAccessOfBuiltin(const BuiltinObject& object) {
  const TablePtr table = TableOfBuiltin(object);
  return table != nullptr ? InitialAccessOf(*table) : RelationAccess{.acl = InitialAclOf(object)};
}

Privileges PrivilegeToUse(const BuiltinObject& object) {
  return object.kind == ObjectClass::kFunction ? privilege::kExecute : privilege::kUsage;
}

void ResetAccessOfBuiltin(const BuiltinObject& object, BuiltinAcls* acls) {
  auto entry = acls->lower_bound(object);
  while (entry != acls->end() && entry->first.kind == object.kind &&
         entry->first.name == object.name)
    entry = acls->erase(entry);
}

}  // namespace

BuiltinAccess::BuiltinAccess(BuiltinAcls acls) : acls_(std::move(acls)) {
  for (const auto& [object, acl] : acls_) {
    has_functions_ |= object.kind == ObjectClass::kFunction;
    const TablePtr table = object.column.empty() ? TableOfBuiltin(object) : nullptr;
    if (table != nullptr) relations_[table->id] = AccessOfBuiltin(acls_, object);
  }
}

std::optional<Acl> BuiltinAccess::Changed(const BuiltinObject& object) const {
  const auto found = acls_.find(object);
  return found == acls_.end() ? std::nullopt : std::optional(found->second);
}

bool BuiltinAccess::IsOpenToAll(const BuiltinObject& object) const {
  const std::optional<Acl> changed = Changed(object);
  const Acl acl = changed.has_value() ? *changed : InitialAclOf(object);
  return std::ranges::any_of(acl, [&object](const AclItem& item) {
    return item.grantee == kPublicRole && (item.granted & PrivilegeToUse(object)) != 0;
  });
}

const RelationAccess& BuiltinAccess::OfRelation(DescriptorId id) const {
  static const auto* const initial = new RelationAccess();
  const auto found = relations_.find(id);
  return found == relations_.end() ? *initial : found->second;
}

const BuiltinAccess& BuiltinAccessOf(const Roles& roles, DescriptorId database) {
  static const auto* const initial = new BuiltinAccess(BuiltinAcls());
  const auto found = roles.stored().builtins.find(database);
  return found == roles.stored().builtins.end() ? *initial : *found->second;
}

bool HaveSameBuiltinAcls(const Roles& a, const Roles& b) {
  return std::ranges::equal(a.stored().builtins, b.stored().builtins,
                            [](const auto& x, const auto& y) {
                              return x.first == y.first && x.second->acls() == y.second->acls();
                            });
}

Acl InitialAclOf(const BuiltinObject& object) {
  if (const TablePtr table = TableOfBuiltin(object)) return *InitialAccessOf(*table).acl;
  Acl acl = DefaultAcl(object.kind, kRootRoleId);
  if (object.kind == ObjectClass::kSchema)
    acl.push_back({kPublicRole, kRootRoleId, privilege::kUsage, 0});
  if (object.name.starts_with("pg_stat_statements_reset("))
    std::erase_if(acl, [](const AclItem& item) { return item.grantee == kPublicRole; });
  return acl;
}

RelationAccess InitialAccessOf(const TableDescriptor& table) {
  const AclItem read_by_all{kPublicRole, kRootRoleId, privilege::kSelect, 0};
  Acl acl = DefaultAcl(ObjectClass::kTable, kRootRoleId);
  if (!IsConfidential(table.name)) acl.push_back(read_by_all);
  RelationAccess access{.acl = std::move(acl)};
  if (table.name != "pg_subscription") return access;
  // Only the connection string, which may hold a password, is confidential.
  for (const ColumnDescriptor& column : table.columns) {
    if (column.name != "subconninfo") access.columns[column.id] = {read_by_all};
  }
  return access;
}

RelationAccess AccessOfBuiltin(const BuiltinAcls& acls, const BuiltinObject& object) {
  auto entry = acls.find(object);
  if (entry == acls.end()) return InitialAccessOfBuiltin(object);
  RelationAccess access{.acl = entry->second};
  const TablePtr table = TableOfBuiltin(object);
  if (table == nullptr) return access;
  for (++entry; entry != acls.end() && entry->first.name == object.name; ++entry) {
    const ColumnDescriptor* const column = table->FindColumn(entry->first.column);
    if (column != nullptr) access.columns[column->id] = entry->second;
  }
  return access;
}

void SetAccessOfBuiltin(const BuiltinObject& object, const RelationAccess& access,
                        BuiltinAcls* acls) {
  ResetAccessOfBuiltin(object, acls);
  const RelationAccess initial = InitialAccessOfBuiltin(object);
  const Acl acl = access.acl.value_or(Acl());
  if (std::ranges::is_permutation(acl, initial.acl.value_or(Acl())) &&
      access.columns == initial.columns)
    return;
  (*acls)[object] = acl;
  for (const auto& [column, list] : access.columns)
    (*acls)[{object.kind, object.name, ColumnName(TableOfBuiltin(object), column)}] = list;
}

Roles::Held HeldOnBuiltin(const Roles& roles, DescriptorId database, DescriptorId role,
                          const BuiltinObject& object) {
  const std::optional<Acl> changed = BuiltinAccessOf(roles, database).Changed(object);
  Roles::Held held = HeldInDatabase(roles, database, role, kRootRoleId,
                                    changed.has_value() ? *changed : InitialAclOf(object));
  if (object.kind == ObjectClass::kSchema &&
      (roles.Inherits(role, kReadAllDataRole) || roles.Inherits(role, kWriteAllDataRole)))
    held.granted |= privilege::kUsage;
  return held;
}

SqlStatus CheckMayUseBuiltin(const Roles& roles, DescriptorId database, DescriptorId role,
                             const BuiltinObject& object) {
  const Roles::Held held = HeldOnBuiltin(roles, database, role, object);
  if ((held.granted & PrivilegeToUse(object)) != 0) return {};
  return errors::InsufficientPrivilege("permission denied for " + KindOfBuiltin(object) + " " +
                                       ShortNameOfBuiltin(object));
}

std::string EncodeBuiltinAcls(const BuiltinAcls& acls) {
  RecordWriter w;
  w.U8(kBuiltinAclsVersion);
  w.Varint(acls.size());
  for (const auto& [object, acl] : acls) {
    w.U8(static_cast<uint8_t>(object.kind));
    w.String(object.name);
    w.String(object.column);
    w.Varint(acl.size());
    for (const AclItem& item : acl) {
      for (const uint32_t part : {item.grantee, item.grantor, item.granted, item.grantable})
        w.Varint(part);
    }
  }
  return w.Take();
}

std::optional<BuiltinAcls> DecodeBuiltinAcls(std::string_view bytes) {
  RecordReader r(bytes);
  r.Require(r.U8() == kBuiltinAclsVersion);
  BuiltinAcls acls;
  for (uint32_t left = r.Id(); left > 0 && r.ok(); --left) {
    BuiltinObject object{static_cast<ObjectClass>(r.U8()), r.String(), r.String()};
    acls[std::move(object)] = r.List([&r] { return AclItem{r.Id(), r.Id(), r.Id(), r.Id()}; });
  }
  if (!r.AtEnd()) return std::nullopt;
  return acls;
}

}  // namespace steno::sql
