// Who may do what: roles, memberships, privileges and policies, in pg_catalog and
// information_schema.
#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "sql/catalog/access/default_privileges.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/builtin_privilege_rows.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/function_host.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

constexpr std::string_view kHidden = "********";

Datum Oids(const std::vector<DescriptorId>& ids) {
  std::vector<Datum> elements;
  elements.reserve(ids.size());
  for (const DescriptorId id : ids) elements.push_back(Datum::Int(id));
  return Datum::FromArray(ArrayValue::Of(TypeId::kOid, std::move(elements)));
}

// A predefined role of a later version than the session's is listed only if it has members.
template <typename Fn>
void ForEachRole(const VirtualContext& context, Fn fn) {
  const Roles& roles = *context.snapshot.roles;
  const int version = ReportedVersion(context.session);
  for (const auto& [id, role] : roles.all()) {
    if (FirstVersionOfRole(id) <= version || roles.WithMembers(id).size() > 1) fn(role);
  }
}

// Members of pg_read_all_data, and views of other roles, may read these catalogs too.
bool ShowsVerifier(const VirtualContext& context, const RoleDescriptor& role) {
  return !role.password.empty() && context.snapshot.roles->IsSuperuser(context.session.user_id());
}

// The columns that pg_roles and pg_authid share.
void SetRole(const RoleDescriptor& role, RowMaker& row) {
  row.Int("oid", role.id)
      .Text("rolname", role.name)
      .Bool("rolsuper", role.superuser)
      .Bool("rolinherit", role.inherits)
      .Bool("rolcreaterole", role.creates_roles)
      .Bool("rolcreatedb", role.creates_databases)
      .Bool("rolcanlogin", role.logs_in)
      .Bool("rolreplication", role.replicates)
      .Bool("rolbypassrls", role.bypasses_rows)
      .Int("rolconnlimit", role.connections_max);
  if (role.valid_until.has_value()) row.Int("rolvaliduntil", *role.valid_until);
}

// name=value, each.
Datum SettingsDatum(const InitialSettings::Values& values) {
  std::vector<Datum> elements;
  for (const auto& [name, value] : values)
    elements.push_back(Datum::String(absl::StrCat(name, "=", value)));
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(elements)));
}

void FillInitialSettings(const VirtualContext& context, RowMaker& row) {
  if (context.snapshot.initial_settings == nullptr) return;
  for (const auto& [whom, values] : context.snapshot.initial_settings->all) {
    row.Int("setdatabase", whom.database)
        .Int("setrole", whom.role)
        .Set("setconfig", SettingsDatum(values))
        .Emit();
  }
}

void FillRoles(const VirtualContext& context, RowMaker& row) {
  const InitialSettings none;
  const auto& settings = context.snapshot.initial_settings;
  const auto& all = settings == nullptr ? none.all : settings->all;
  ForEachRole(context, [&](const RoleDescriptor& role) {
    SetRole(role, row);
    const auto own = all.find({role.id, 0});
    if (own != all.end()) row.Set("rolconfig", SettingsDatum(own->second));
    row.Text("rolpassword", kHidden).Emit();
  });
}

void FillAuthid(const VirtualContext& context, RowMaker& row) {
  ForEachRole(context, [&](const RoleDescriptor& role) {
    SetRole(role, row);
    if (ShowsVerifier(context, role)) row.Text("rolpassword", role.password);
    row.Emit();
  });
}

template <bool kShadow>
void FillUsers(const VirtualContext& context, RowMaker& row) {
  ForEachRole(context, [&](const RoleDescriptor& role) {
    if (!role.logs_in) return;
    row.Text("usename", role.name)
        .Int("usesysid", role.id)
        .Bool("usecreatedb", role.creates_databases)
        .Bool("usesuper", role.superuser)
        .Bool("userepl", role.replicates)
        .Bool("usebypassrls", role.bypasses_rows);
    if (!kShadow) row.Text("passwd", kHidden);
    if (kShadow && ShowsVerifier(context, role)) row.Text("passwd", role.password);
    if (role.valid_until.has_value()) row.Int("valuntil", *role.valid_until);
    row.Emit();
  });
}

void FillGroups(const VirtualContext& context, RowMaker& row) {
  ForEachRole(context, [&](const RoleDescriptor& group) {
    if (group.logs_in) return;
    std::vector<DescriptorId> members;
    ForEachRole(context, [&](const RoleDescriptor& role) {
      const bool member = std::ranges::any_of(
          role.member_of, [&](const Membership& m) { return m.role == group.id; });
      if (member) members.push_back(role.id);
    });
    row.Text("groname", group.name).Int("grosysid", group.id).Set("grolist", Oids(members)).Emit();
  });
}

void FillMembers(const VirtualContext& context, RowMaker& row) {
  ForEachRole(context, [&](const RoleDescriptor& role) {
    std::set<DescriptorId> groups;
    for (const Membership& membership : role.member_of) {
      const bool is_first = groups.insert(membership.role).second;
      const DescriptorId part = is_first ? membership.role : ~membership.role * membership.grantor;
      row.Int("oid", DefaultOid(role.id, part))
          .Int("roleid", membership.role)
          .Int("member", role.id)
          .Int("grantor", membership.grantor)
          .Bool("admin_option", membership.admin)
          .Bool("inherit_option", membership.inherit.value_or(role.inherits))
          .Bool("set_option", membership.set)
          .Emit();
    }
  });
}

void FillDefaults(const VirtualContext& context, RowMaker& row) {
  constexpr char kLetters[] = {'r', 'S', 'd', 'n', 'f', 'T', 'c'};  // by ObjectClass
  int64_t oid = 0;
  const Roles& roles = *context.snapshot.roles;
  for (const DefaultPrivileges& one : roles.stored().defaults) {
    if (DatabaseOfDefaults(roles, one.schema) != context.database_id) continue;
    const bool all = one.schema == AllSchemasOf(context.database_id);
    row.Int("oid", ++oid)
        .Int("defaclrole", one.role)
        .Int("defaclnamespace", all ? 0 : one.schema)
        .Char("defaclobjtype", kLetters[static_cast<size_t>(one.object)])
        .Set("defaclacl", AclDatum(context.snapshot, one.acl))
        .Emit();
  }
}

// --- Policies ---

template <typename Fn>
void ForEachPolicy(const VirtualContext& context, Fn fn) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const Policy& policy : context.snapshot.AccessOf(table.id).policies) fn(table, policy);
  });
}

void FillPolicy(const VirtualContext& context, RowMaker& row) {
  ForEachPolicy(context, [&](const TableDescriptor& table, const Policy& policy) {
    row.Int("oid", policy.oid)
        .Text("polname", policy.name)
        .Int("polrelid", table.id)
        .Char("polcmd", policy.command)
        .Bool("polpermissive", policy.permissive)
        .Set("polroles", Oids(policy.roles.empty() ? std::vector{kPublicRole} : policy.roles));
    if (!policy.visible.empty()) row.Text("polqual", NodeTreeOf(table.id, policy.visible));
    if (!policy.allowed.empty()) {
      row.Text("polwithcheck", NodeTreeOf(table.id, policy.allowed));
    }
    row.Emit();
  });
}

const char* CommandOf(const Policy& policy) {
  switch (policy.command) {
    case 'r':
      return "SELECT";
    case 'a':
      return "INSERT";
    case 'w':
      return "UPDATE";
    case 'd':
      return "DELETE";
    default:
      return "ALL";
  }
}

void FillPolicies(const VirtualContext& context, RowMaker& row) {
  const SystemCatalog* const names = context.catalog;
  const auto shown = [&](const TableDescriptor& table, const StoredSql& condition) {
    return names->definition_texts()->Expression(condition, DefinitionPlace::In(table));
  };
  ForEachPolicy(context, [&](const TableDescriptor& table, const Policy& policy) {
    std::vector<Datum> roles;
    if (policy.roles.empty()) roles.push_back(Datum::String("public"));
    for (const DescriptorId id : policy.roles) {
      roles.push_back(Datum::String(context.snapshot.roles->NameOf(id)));
    }
    row.Text("schemaname", SchemaName(context.snapshot, table.schema_id))
        .Text("tablename", table.name)
        .Text("policyname", policy.name)
        .Text("permissive", policy.permissive ? "PERMISSIVE" : "RESTRICTIVE")
        .Set("roles", Datum::FromArray(ArrayValue::Of(TypeId::kName, std::move(roles))))
        .Text("cmd", CommandOf(policy));
    if (!policy.visible.empty()) row.Text("qual", shown(table, policy.visible));
    if (!policy.allowed.empty()) row.Text("with_check", shown(table, policy.allowed));
    row.Emit();
  });
}

// --- information_schema ---

// Who reads it, and what he has by other roles.
class AccessReader {
 public:
  explicit AccessReader(const VirtualContext& context) : roles_(*context.snapshot.roles) {
    const RoleDescriptor* const role = roles_.Find(context.session.user_id());
    id_ = role == nullptr ? kPublicRole : role->id;
  }
  bool Has(DescriptorId role) const { return roles_.Inherits(id_, role); }
  DescriptorId id() const { return id_; }

 private:
  const Roles& roles_;
  DescriptorId id_ = kPublicRole;
};

// Calls `fn` with each single privilege of the list that the reader may know of.
void ForEachGrant(const VirtualContext& context, const Acl& acl, DescriptorId owner, bool publics,
                  const std::function<void(const AclItem&, Privileges, bool)>& fn) {
  const AccessReader reader(context);
  for (const AclItem& item : acl) {
    const bool everybody = item.grantee == kPublicRole;
    const bool known = everybody ? publics : reader.Has(item.grantee) || reader.Has(item.grantor);
    if (!known) continue;
    for (int i = 0; i < privilege::kCount; ++i) {
      const Privileges bit = Privileges{1} << i;
      if ((item.granted & bit) == 0) continue;
      const bool owns = !everybody && context.snapshot.roles->Inherits(item.grantee, owner);
      fn(item, bit, owns || (item.grantable & bit) != 0);
    }
  }
}

std::string GranteeName(const VirtualContext& context, const AclItem& item) {
  return item.grantee == kPublicRole ? "PUBLIC" : context.snapshot.roles->NameOf(item.grantee);
}

void SetGrant(const VirtualContext& context, const AclItem& item, Privileges bit, bool grantable,
              RowMaker& row) {
  row.Text("grantor", context.snapshot.roles->NameOf(item.grantor))
      .Text("grantee", GranteeName(context, item))
      .Text("privilege_type", NameOfPrivilege(bit))
      .Text("is_grantable", grantable ? "YES" : "NO");
}

void ForEachTableOrView(const VirtualContext& context,
                        const std::function<void(const Relation&)>& fn) {
  ForEachView(context, [&](const ViewDescriptor& view) {
    fn(std::make_shared<const ViewDescriptor>(view));
  });
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (!table.is_materialized_view()) fn(std::make_shared<const TableDescriptor>(table));
  });
}

template <bool kPublics>
void FillTableGrants(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTableOrView(context, [&](const Relation& relation) {
    const Acl acl =
        AclOf(relation, AccessInDatabase(context.snapshot, context.database_id, IdOf(relation)));
    ForEachGrant(context, acl, OwnerOf(relation), kPublics,
                 [&](const AclItem& item, Privileges bit, bool grantable) {
                   SetGrant(context, item, bit, grantable, row);
                   row.Text("table_catalog", database)
                       .Text("table_schema", SchemaName(context.snapshot, SchemaOf(relation)))
                       .Text("table_name", NameOf(relation))
                       .Text("with_hierarchy", bit == privilege::kSelect ? "YES" : "NO")
                       .Emit();
                 });
  });
}

template <bool kPublics>
void FillColumnGrants(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTableOrView(context, [&](const Relation& relation) {
    const RelationAccess& access =
        AccessInDatabase(context.snapshot, context.database_id, IdOf(relation));
    const Acl whole = AclOf(relation, access);
    const auto emit = [&](uint32_t number, const std::string& name) {
      Acl acl = whole;
      for (AclItem& item : acl) item.granted &= AllPrivileges(ObjectClass::kColumn);
      if (const auto own = access.columns.find(number); own != access.columns.end()) {
        acl.insert(acl.end(), own->second.begin(), own->second.end());
      }
      ForEachGrant(context, WithOwner(acl, 0, 0), OwnerOf(relation), kPublics,
                   [&](const AclItem& item, Privileges bit, bool grantable) {
                     SetGrant(context, item, bit, grantable, row);
                     row.Text("table_catalog", database)
                         .Text("table_schema", SchemaName(context.snapshot, SchemaOf(relation)))
                         .Text("table_name", NameOf(relation))
                         .Text("column_name", name)
                         .Emit();
                   });
    };
    if (const TablePtr table = AsTable(relation)) {
      for (const ColumnDescriptor& column : table->columns) {
        if (IsShown(column)) emit(column.id, column.name);
      }
    }
    if (const ViewPtr view = AsView(relation)) {
      uint32_t number = 0;
      for (const ViewDescriptor::Column& column : view->columns) emit(++number, column.name);
    }
  });
}

void ForEachTypeGrant(const VirtualContext& context, const TypeDescriptor& type, bool publics,
                      const std::function<void(const AclItem&, Privileges, bool)>& fn) {
  const std::optional<Acl>& acl = context.snapshot.AccessOf(type.id).acl;
  ForEachGrant(context, acl.value_or(DefaultAcl(ObjectClass::kType, type.owner)), type.owner,
               publics, fn);
}

template <bool kPublics>
void FillUsageGrants(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachSequence(context, [&](const SequenceDescriptor& sequence) {
    const Relation relation = std::make_shared<const SequenceDescriptor>(sequence);
    const Acl acl = AclOf(relation, context.snapshot.AccessOf(sequence.id));
    ForEachGrant(context, acl, sequence.owner, kPublics,
                 [&](const AclItem& item, Privileges bit, bool grantable) {
                   if (bit != privilege::kUsage) return;
                   SetGrant(context, item, bit, grantable, row);
                   row.Text("object_catalog", database)
                       .Text("object_schema", SchemaName(context.snapshot, sequence.schema_id))
                       .Text("object_name", sequence.name)
                       .Text("object_type", "SEQUENCE")
                       .Emit();
                 });
  });
  for (const CollationPtr& collation : context.snapshot.collations) {
    if (!kPublics || collation->database_id != context.database_id) continue;
    SetGrant(context, {kPublicRole, collation->owner}, privilege::kUsage, /*grantable=*/false, row);
    row.Text("object_catalog", database)
        .Text("object_schema", SchemaName(context.snapshot, collation->schema_id))
        .Text("object_name", NameInKey(collation->name))
        .Text("object_type", "COLLATION")
        .Emit();
  }
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (!type.is_domain()) return;
    ForEachTypeGrant(context, type, kPublics,
                     [&](const AclItem& item, Privileges bit, bool grantable) {
                       SetGrant(context, item, bit, grantable, row);
                       row.Text("object_catalog", database)
                           .Text("object_schema", SchemaName(context.snapshot, type.schema_id))
                           .Text("object_name", type.name)
                           .Text("object_type", "DOMAIN")
                           .Emit();
                     });
  });
}

template <bool kPublics>
void FillRoutineGrants(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachRoutine(context, [&](const RoutineDescriptor& all, const Routine& routine) {
    const std::string schema = SchemaName(context.snapshot, all.schema_id);
    const RelationAccess& access = context.snapshot.AccessOf(all.id);
    const auto own = access.columns.find(routine.oid);
    const Acl acl = own == access.columns.end() ? DefaultAcl(ObjectClass::kFunction, routine.owner)
                                                : own->second;
    ForEachGrant(context, acl, routine.owner, kPublics,
                 [&](const AclItem& item, Privileges bit, bool grantable) {
                   SetGrant(context, item, bit, grantable, row);
                   row.Text("specific_catalog", database)
                       .Text("specific_schema", schema)
                       .Text("specific_name", SpecificName(all, routine))
                       .Text("routine_catalog", database)
                       .Text("routine_schema", schema)
                       .Text("routine_name", RoutineName(all))
                       .Emit();
                 });
  });
}

template <bool kPublics>
void FillTypeGrants(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (!type.composite) return;
    ForEachTypeGrant(context, type, kPublics,
                     [&](const AclItem& item, Privileges bit, bool grantable) {
                       SetGrant(context, item, bit, grantable, row);
                       row.Text("udt_catalog", database)
                           .Text("udt_schema", SchemaName(context.snapshot, type.schema_id))
                           .Text("udt_name", type.name)
                           .Text("privilege_type", "TYPE USAGE")
                           .Emit();
                     });
  });
}

void FillEnabledRoles(const VirtualContext& context, RowMaker& row) {
  const AccessReader reader(context);
  ForEachRole(context, [&](const RoleDescriptor& role) {
    if (reader.Has(role.id)) row.Text("role_name", role.name).Emit();
  });
}

template <bool kAdministrable>
void FillApplicableRoles(const VirtualContext& context, RowMaker& row) {
  const AccessReader reader(context);
  ForEachRole(context, [&](const RoleDescriptor& role) {
    if (!reader.Has(role.id)) return;
    for (const Membership& membership : role.member_of) {
      if (kAdministrable && !membership.admin) continue;
      row.Text("grantee", role.name)
          .Text("role_name", context.snapshot.roles->NameOf(membership.role))
          .Text("is_grantable", membership.admin ? "YES" : "NO")
          .Emit();
    }
  });
}

constexpr NamedFiller kAccessFillers[] = {
    {"pg_catalog", "pg_roles", FillRoles},
    {"pg_catalog", "pg_authid", FillAuthid},
    {"pg_catalog", "pg_db_role_setting", FillInitialSettings},
    {"pg_catalog", "pg_user", FillUsers<false>},
    {"pg_catalog", "pg_shadow", FillUsers<true>},
    {"pg_catalog", "pg_group", FillGroups},
    {"pg_catalog", "pg_auth_members", FillMembers},
    {"pg_catalog", "pg_default_acl", FillDefaults},
    {"pg_catalog", "pg_policy", FillPolicy},
    {"pg_catalog", "pg_policies", FillPolicies},
    {"information_schema", "table_privileges", FillTableGrants<true>},
    {"information_schema", "role_table_grants", FillTableGrants<false>},
    {"information_schema", "column_privileges", FillColumnGrants<true>},
    {"information_schema", "role_column_grants", FillColumnGrants<false>},
    {"information_schema", "usage_privileges", FillUsageGrants<true>},
    {"information_schema", "role_usage_grants", FillUsageGrants<false>},
    {"information_schema", "routine_privileges", FillRoutineGrants<true>},
    {"information_schema", "role_routine_grants", FillRoutineGrants<false>},
    {"information_schema", "udt_privileges", FillTypeGrants<true>},
    {"information_schema", "role_udt_grants", FillTypeGrants<false>},
    {"information_schema", "enabled_roles", FillEnabledRoles},
    {"information_schema", "applicable_roles", FillApplicableRoles<false>},
    {"information_schema", "administrable_role_authorizations", FillApplicableRoles<true>},
};

}  // namespace

std::span<const NamedFiller> AccessFillers() {
  return kAccessFillers;
}

Datum AclDatum(const CatalogSnapshot& snapshot, const std::optional<Acl>& acl) {
  if (!acl.has_value()) return Datum::Null();
  std::vector<Datum> items;
  for (const AclItem& item : *acl) {
    items.push_back(
        Datum::String(ToText(item, [&](DescriptorId id) { return snapshot.roles->NameOf(id); })));
  }
  return Datum::FromArray(ArrayValue::Of(TypeId::kAclItem, std::move(items)));
}

}  // namespace steno::sql
