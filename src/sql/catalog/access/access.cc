#include "sql/catalog/access/access.h"

#include <algorithm>

#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/virtual/monitor_tables.h"

namespace steno::sql {
namespace {

constexpr uint8_t kAccessVersion = 1;  // of each of these records

class Writer : public RecordWriter {
 public:
  Writer() { U8(kAccessVersion); }
  void List(const Acl& acl) {
    Varint(acl.size());
    for (const AclItem& item : acl) {
      for (const uint32_t part : {item.grantee, item.grantor, item.granted, item.grantable}) {
        Varint(part);
      }
    }
  }
  void List(const std::optional<Acl>& acl) {
    Bool(acl.has_value());
    if (acl.has_value()) List(*acl);
  }
};

class AccessRecordReader : public RecordReader {
 public:
  explicit AccessRecordReader(std::string_view bytes) : RecordReader(bytes) {
    Require(U8() == kAccessVersion);
  }
  Acl ReadAcl() {
    return List([&] {
      AclItem item;
      item.grantee = Id();
      item.grantor = Id();
      item.granted = Id();
      item.grantable = Id();
      return item;
    });
  }
  std::optional<Acl> OptionalAcl() {
    if (!Bool()) return std::nullopt;
    return ReadAcl();
  }
};

template <typename T>
std::optional<T> Whole(const AccessRecordReader& reader, T value) {
  if (!reader.AtEnd()) return std::nullopt;
  return value;
}

}  // namespace

DescriptorId OwnerOf(const Relation& relation) {
  return std::visit([](const auto& r) { return r->owner; }, relation);
}

uint32_t ColumnNumberOf(const Relation& relation, std::string_view name) {
  if (const TablePtr table = AsTable(relation)) {
    const ColumnDescriptor* const column = table->FindColumn(name);
    return column == nullptr ? 0 : column->id;
  }
  const ViewPtr view = AsView(relation);
  if (view == nullptr) return 0;
  const auto column = std::ranges::find(view->columns, name, &ViewDescriptor::Column::name);
  return column == view->columns.end() ? 0
                                       : static_cast<uint32_t>(column - view->columns.begin()) + 1;
}

bool LacksColumn(const Relation& relation, int number) {
  if (number <= 0) return false;
  const auto id = static_cast<uint32_t>(number);
  if (const TablePtr table = AsTable(relation)) return table->OrdinalOf(id) < 0;
  const ViewPtr view = AsView(relation);
  return view != nullptr && id > view->columns.size();
}

ObjectClass ClassOf(const Relation& relation) {
  if (AsSequence(relation) != nullptr) return ObjectClass::kSequence;
  if (IsQueryable(relation)) return ObjectClass::kTable;
  // Kinds without privileges count as types, which no GRANT .. ON ALL includes.
  return AsRoutine(relation) != nullptr ? ObjectClass::kFunction : ObjectClass::kType;
}

namespace {

Roles::Held HeldByList(const Roles& roles, DescriptorId role, const Relation& relation,
                       const Acl& acl) {
  const DescriptorId database = std::visit([](const auto& r) { return r->database_id; }, relation);
  return HeldInDatabase(roles, database, role, OwnerOf(relation), acl);
}

// Whether a predefined role lets `role` read the confidential relation.
bool IsOpenedByRole(const Roles& roles, DescriptorId role, std::string_view name) {
  if (name == "pg_shmem_allocations" || name == "pg_backend_memory_contexts") {
    return roles.Inherits(role, kReadAllStatsRole);
  }
  const bool of_server = name == "pg_config" || name.find("_file_") != std::string_view::npos ||
                         name == "pg_replication_origin_status";
  return !of_server && roles.Inherits(role, kReadAllDataRole);
}

}  // namespace

Acl AclOf(const Relation& relation, const RelationAccess& access) {
  const TablePtr table = AsTable(relation);
  if (table != nullptr && table->is_virtual && !access.acl.has_value())
    return InitialAccessOf(*table).acl.value_or(Acl());
  // The tables below the monitoring views decide which rows a role sees.
  if (FindMonitorView(IdOf(relation)).has_value()) {
    Acl acl = DefaultAcl(ObjectClass::kTable, kRootRoleId);
    acl.push_back({kPublicRole, kRootRoleId, privilege::kSelect, 0});
    return acl;
  }
  return access.acl.value_or(DefaultAcl(ClassOf(relation), OwnerOf(relation)));
}

Roles::Held HeldOnRelation(const Roles& roles, DescriptorId role, const Relation& relation,
                           const RelationAccess& access) {
  const Acl acl = AclOf(relation, access);
  Roles::Held held = HeldByList(roles, role, relation, acl);
  const TablePtr table = AsTable(relation);
  if (table != nullptr && table->is_virtual) {
    if (IsOpenedByRole(roles, role, table->name)) held.granted |= privilege::kSelect;
    return held;
  }
  if (roles.Inherits(role, kReadAllDataRole)) held.granted |= privilege::kSelect;
  if (roles.Inherits(role, kWriteAllDataRole)) {
    held.granted |= privilege::kInsert | privilege::kUpdate | privilege::kDelete;
  }
  return held;
}

Roles::Held HeldOnColumn(const Roles& roles, DescriptorId role, const Relation& relation,
                         const RelationAccess& access, uint32_t column) {
  const TablePtr table = AsTable(relation);
  if (table != nullptr && table->is_virtual && !access.acl.has_value())
    return HeldOnColumn(roles, role, relation, InitialAccessOf(*table), column);
  const Roles::Held held = HeldOnRelation(roles, role, relation, access);
  const auto own = access.columns.find(column);
  if (own == access.columns.end()) return held;
  const Roles::Held more = HeldByList(roles, role, relation, own->second);
  return {held.granted | more.granted, held.grantable | more.grantable};
}

std::string EncodeRole(const RoleDescriptor& role) {
  Writer w;
  w.Varint(role.id);
  w.String(role.name);
  for (const bool flag : {role.superuser, role.inherits, role.creates_roles, role.creates_databases,
                          role.logs_in, role.replicates, role.bypasses_rows}) {
    w.Bool(flag);
  }
  w.SignedVarint(role.connections_max);
  w.String(role.password);
  w.Bool(role.valid_until.has_value());
  if (role.valid_until.has_value()) w.SignedVarint(*role.valid_until);
  w.Varint(role.member_of.size());
  for (const Membership& membership : role.member_of) {
    w.Varint(membership.role);
    w.Varint(membership.grantor);
    w.Bool(membership.admin);
  }
  // The rest is left out if it has the defaults.
  const bool has_options = std::ranges::any_of(
      role.member_of, [](const Membership& one) { return one.inherit.has_value() || !one.set; });
  if (!has_options && role.role_power == RolePower::kUnrecorded) return w.Take();
  w.U8(static_cast<uint8_t>(role.role_power));
  for (const Membership& membership : role.member_of) {
    w.Bool(membership.inherit.has_value());
    if (membership.inherit.has_value()) w.Bool(*membership.inherit);
    w.Bool(membership.set);
  }
  return w.Take();
}

std::optional<RoleDescriptor> DecodeRole(std::string_view bytes) {
  AccessRecordReader r(bytes);
  RoleDescriptor role;
  role.id = r.Id();
  role.name = r.String();
  for (bool* flag : {&role.superuser, &role.inherits, &role.creates_roles, &role.creates_databases,
                     &role.logs_in, &role.replicates, &role.bypasses_rows}) {
    *flag = r.Bool();
  }
  role.connections_max = static_cast<int32_t>(r.Signed());
  role.password = r.String();
  if (r.Bool()) role.valid_until = r.Signed();
  role.member_of = r.List([&] {
    Membership membership;
    membership.role = r.Id();
    membership.grantor = r.Id();
    membership.admin = r.Bool();
    return membership;
  });
  if (r.AtEnd()) return role;
  role.role_power = static_cast<RolePower>(r.U8());
  r.Require(role.role_power <= RolePower::kAdministered);
  for (Membership& membership : role.member_of) {
    if (r.Bool()) membership.inherit = r.Bool();
    membership.set = r.Bool();
  }
  return Whole(r, std::move(role));
}

std::string EncodePlace(const PlaceAccess& place) {
  Writer w;
  w.Varint(place.database);
  w.Varint(place.owner);
  w.List(place.acl);
  return w.Take();
}

std::optional<PlaceAccess> DecodePlace(std::string_view bytes) {
  AccessRecordReader r(bytes);
  PlaceAccess place;
  place.database = r.Id();
  place.owner = r.Id();
  place.acl = r.OptionalAcl();
  return Whole(r, std::move(place));
}

std::string EncodeDefaults(const std::vector<DefaultPrivileges>& defaults) {
  Writer w;
  w.Varint(defaults.size());
  for (const DefaultPrivileges& one : defaults) {
    w.Varint(one.role);
    w.Varint(one.schema);
    w.U8(static_cast<uint8_t>(one.object));
    w.List(one.acl);
  }
  return w.Take();
}

std::optional<std::vector<DefaultPrivileges>> DecodeDefaults(std::string_view bytes) {
  AccessRecordReader r(bytes);
  auto defaults = r.List([&] {
    DefaultPrivileges one;
    one.role = r.Id();
    one.schema = r.Id();
    one.object = static_cast<ObjectClass>(r.U8());
    one.acl = r.ReadAcl();
    return one;
  });
  return Whole(r, std::move(defaults));
}

std::string EncodeRelationAccess(const RelationAccess& access) {
  Writer w;
  w.List(access.acl);
  w.Varint(access.columns.size());
  for (const auto& [column, acl] : access.columns) {
    w.Varint(column);
    w.List(acl);
  }
  w.Bool(access.as_invoker);
  w.Bool(access.row_security);
  w.Bool(access.forced_row_security);
  w.Varint(access.policies.size());
  for (const Policy& policy : access.policies) {
    w.Varint(policy.oid);
    w.String(policy.name);
    w.U8(static_cast<uint8_t>(policy.command));
    w.Bool(policy.permissive);
    w.Ids(policy.roles);
    w.String(policy.visible.bytes());
    w.String(policy.allowed.bytes());
  }
  return w.Take();
}

std::optional<RelationAccess> DecodeRelationAccess(std::string_view bytes) {
  AccessRecordReader r(bytes);
  RelationAccess access;
  access.acl = r.OptionalAcl();
  for (auto& [column, acl] : r.List([&] {
         const uint32_t column = r.Id();
         return std::pair(column, r.ReadAcl());
       })) {
    access.columns[column] = std::move(acl);
  }
  access.as_invoker = r.Bool();
  access.row_security = r.Bool();
  access.forced_row_security = r.Bool();
  access.policies = r.List([&] {
    Policy policy;
    policy.oid = r.Id();
    policy.name = r.String();
    policy.command = static_cast<char>(r.U8());
    policy.permissive = r.Bool();
    policy.roles = r.Ids();
    policy.visible = StoredSql::Condition(r.String()).WithBpcharCasts();
    policy.allowed = StoredSql::Condition(r.String()).WithBpcharCasts();
    return policy;
  });
  return Whole(r, std::move(access));
}

bool PoliciesHold(const Roles& roles, DescriptorId user, const TableDescriptor& table,
                  const RelationAccess& access) {
  if (!access.row_security || roles.IsSuperuser(user)) return false;
  const RoleDescriptor* const role = roles.Find(user);
  if (role != nullptr && role->bypasses_rows) return false;
  return access.forced_row_security ||
         !InheritsInDatabase(roles, table.database_id, user, table.owner);
}

}  // namespace steno::sql
