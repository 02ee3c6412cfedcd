#include "sql/schema/access/privileges.h"

#include <fmt/format.h>

#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/access/session_role.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/references.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/parser.h"
#include "sql/parser/role_keywords.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// Collects the different pieces of stored SQL that name each type.
struct NamedTypeCollector : ReferenceVisitor {
  void VisitSql(const ReferenceOwner& /*owner*/, StoredSql* sql) override {
    AskedTypes types;
    for (const Reference& one : sql->References()) {
      using Kind = Reference::Kind;
      const bool is_literal = one.kind == Kind::kOid && TypeId{one.part} == TypeId::kRegType;
      if (one.kind != Kind::kType && one.kind != Kind::kLabel && !is_literal) continue;
      if (IsOwnType(TypeId{one.id})) AddAskedType(Type{TypeId{one.id}}, 0, &types);
    }
    for (const DescriptorId type : types) texts[type].emplace(sql->bytes());
  }
  void VisitQuery(const ReferenceOwner& owner, StoredQuery* query) override {
    VisitSql(owner, &query->text);
  }

  // A rename changes texts and a rebuilt index repeats one, but neither adds any.
  void AddThoseBeyond(NamedTypeCollector before, AskedTypes* types) const {
    for (const auto& [type, now] : texts) {
      if (now.size() > before.texts[type].size()) types->insert(type);
    }
  }

  std::map<DescriptorId, std::set<std::string>> texts;
};

std::string Describe(const Relation& relation) {
  return fmt::format("{} {}", KindOf(relation), PlainNameOf(relation));
}

SqlError MustOwn(const std::string& what) {
  return errors::InsufficientPrivilege("must be owner of " + what);
}

SqlError Denied(const std::string& what) {
  return errors::InsufficientPrivilege("permission denied for " + what);
}

}  // namespace

Task<SqlResult<RolesPtr>> RolesOf(SchemaContext* context) {
  if (context->roles == nullptr) {
    CO_ASSIGN_OR_RETURN(context->roles, co_await context->catalog->LoadRoles(context->txn));
  }
  co_return context->roles;
}

Task<SqlStatus> ChangeRoles(RolesChange change, SchemaContext* context) {
  context->roles = nullptr;
  context->changes->changed = true;
  return NoteRolesChange(context->txn, change);
}

Task<SqlStatus> ChangePrivilegesOf(std::set<DescriptorId> subjects, RolesChange change,
                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const bool is_renewed,
                      co_await RenewPrivilegeVersions(context->txn, std::move(subjects)));
  co_return co_await ChangeRoles(is_renewed ? change : RolesChange::kChanges, context);
}

Task<SqlStatus> RestrictPlace(DescriptorId place, DescriptorId database, SchemaContext* context) {
  if (FindLanguage(place) != nullptr) return ChangeRoles(RolesChange::kChanges, context);
  return ChangePrivilegesOf({database != 0 ? database : place}, RolesChange::kAddsToPlace, context);
}

Task<SqlResult<RolesPtr>> RolesToChangePlace(DescriptorId place, SchemaContext* context) {
  // What is changed has to be read after this, or the commit would not validate it.
  CO_RETURN_IF_ERROR(co_await DependOnPlace(context->txn, place));
  context->roles = nullptr;
  co_return co_await RolesOf(context);
}

SqlResult<DescriptorId> FindRole(const Roles& roles, const std::string& name,
                                 const SchemaContext& context) {
  DescriptorId id = context.scope.user;
  if (name == ast::kSessionUserKeyword) {
    id = context.session_user;
  } else if (name != ast::kCurrentUserKeyword) {
    const RoleDescriptor* const role = roles.Find(std::string_view(name));
    if (role == nullptr) return errors::UndefinedRole(name);
    id = role->id;
  }
  if (id == kCoordinationRole && context.format < ClusterFormat::kNinth)
    return NeedsFinalizing("role " + name);
  // A session outlives the drop of its role.
  if (roles.Find(id) == nullptr) return DroppedRole(id);
  context.named_roles.insert(id);
  return id;
}

SqlResult<std::vector<DescriptorId>> FindRoles(const Roles& roles, const ast::Names& names,
                                               const SchemaContext& context) {
  std::vector<DescriptorId> out;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const DescriptorId role, FindRole(roles, name, context));
    out.push_back(role);
  }
  return out;
}

Task<SqlStatus> RunAsOwner(DescriptorId owner, std::function<Task<SqlStatus>()> work,
                           SchemaContext* context) {
  if (context->routines == nullptr) co_return co_await work();
  const CatalogView::ActingAs binding(context->view, owner);
  co_return co_await context->routines->RunAs(owner, RoutineHost::Purpose::kMaintenance,
                                              std::move(work));
}

Task<SqlStatus> CheckActsAs(DescriptorId owner, std::string what, SchemaContext* context) {
  if (context->scope.user == kRootRoleId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (InheritsInDatabase(*roles, context->scope.database_id, context->scope.user, owner))
    co_return SqlStatus();
  co_return MustOwn(what);
}

Task<SqlStatus> CheckOwns(Relation relation, std::string what, SchemaContext* context) {
  co_return co_await CheckActsAs(OwnerOf(relation), std::move(what), context);
}

Task<SqlResult<bool>> MaintainsAll(SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  co_return roles->Inherits(context->scope.user, kMaintainRole);
}

Task<SqlStatus> CheckMayChange(Relation relation, Privileges enough, SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  if (user == kRootRoleId) co_return SqlStatus();
  if (enough == kToMaintain) {
    CO_ASSIGN_OR_RETURN(const bool maintains, co_await MaintainsAll(context));
    if (maintains) co_return SqlStatus();
  }
  if (enough == 0 || enough == kToMaintain) {
    const std::string what = Describe(relation);
    co_return co_await CheckOwns(std::move(relation), what, context);
  }
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, IdOf(relation)));
  const Privileges held = HeldOnRelation(*roles, user, relation, access).granted;
  if ((held & enough) == enough) co_return SqlStatus();
  co_return Denied(Describe(relation));
}

Task<SqlStatus> CheckMayChangePartitions(const TableDescriptor* table, Privileges enough,
                                         SchemaContext* context) {
  if (context->scope.user == kRootRoleId) co_return SqlStatus();
  for (const Partition& partition : table->partitioning.partitions) {
    CO_ASSIGN_OR_RETURN(const Relation below, co_await LockRelation(partition.id, context));
    CO_RETURN_IF_ERROR(co_await CheckMayChange(below, enough, context));
    CO_RETURN_IF_ERROR(co_await CheckMayChangePartitions(AsTable(below).get(), enough, context));
  }
  co_return SqlStatus();
}

Task<SqlStatus> CheckMayCreateInDatabase(SchemaContext* context) {
  return CheckPlace(context->scope.database_id, "database " + context->scope.database,
                    privilege::kCreate, context);
}

Task<SqlStatus> CheckMayCreateIn(DescriptorId place, DescriptorId role, SchemaContext* context) {
  if (role == kRootRoleId || IsTemporary(place)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (roles->MayUse(role, place, privilege::kCreate)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, place, /*lock=*/false));
  std::string what = "database " + context->scope.database;
  if (descriptor.has_value() && std::holds_alternative<SchemaDescriptor>(*descriptor)) {
    what = "schema " + std::get<SchemaDescriptor>(*descriptor).name;
  }
  co_return Denied(what);
}

Task<SqlStatus> CheckAttribute(bool RoleDescriptor::* attribute, std::string action,
                               SchemaContext* context) {
  if (context->scope.user == kRootRoleId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const RoleDescriptor* const role = roles->Find(context->scope.user);
  if (role != nullptr && (role->superuser || role->*attribute)) co_return SqlStatus();
  co_return errors::InsufficientPrivilege("permission denied to " + action);
}

Task<SqlStatus> CheckIsSuperuser(std::string denial, SchemaContext* context) {
  if (context->scope.user == kRootRoleId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (roles->IsSuperuser(context->scope.user)) co_return SqlStatus();
  co_return errors::InsufficientPrivilege(std::move(denial));
}

SqlError NeedsFinalizing(const std::string& what) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState, what + " needs cluster format 9")
      .WithHint("Upgrade all nodes, then run \"steno cluster finalize\".");
}

SqlStatus CheckIsMember(const Roles& roles, const CatalogScope& scope, DescriptorId role) {
  if (MayBecomeInDatabase(roles, scope.database_id, scope.user, role)) return {};
  const char* const lacks =
      roles.IsMember(scope.user, role) ? "able to SET ROLE" : "member of role";
  return errors::InsufficientPrivilege(fmt::format("must be {} \"{}\"", lacks, roles.NameOf(role)));
}

Task<SqlResult<bool>> MayShowValues(const TableDescriptor* table, SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  if (user == kRootRoleId) co_return true;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, table->id));
  const Relation relation = std::make_shared<const TableDescriptor>(*table);
  co_return !PoliciesHold(*roles, user, *table, access) &&
      (HeldOnRelation(*roles, user, relation, access).granted & privilege::kSelect) != 0;
}

Task<SqlResult<bool>> MayUsePlace(DescriptorId place, Privileges needed, SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  if (user == kRootRoleId || (needed != 0 && IsTemporary(place))) co_return true;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  co_return needed == 0 ? roles->OwnsPlace(user, place) : roles->MayUse(user, place, needed);
}

Task<SqlStatus> CheckPlace(DescriptorId place, std::string what, Privileges needed,
                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const bool allowed, co_await MayUsePlace(place, needed, context));
  if (allowed) co_return SqlStatus();
  co_return needed == 0 ? MustOwn(what) : Denied(what);
}

void AddAskedType(const Type& type, DescriptorId domain, AskedTypes* types) {
  const bool of_relation = RelationOfRowType(static_cast<uint32_t>(type.id)) != 0;
  if (IsOwnType(type.id) && !of_relation) types->insert(static_cast<DescriptorId>(EnumOf(type.id)));
  if (domain != 0) types->insert(StoredDomainOf(domain));
  if (domain != 0 || IsOwnType(type.id) || type.id == TypeId::kInvalid) return;
  const TypeId plain = Uncollated(IsTrueArray(type.id) ? ElementOf(type.id) : type.id);
  types->insert(static_cast<DescriptorId>(plain));
}

Task<SqlStatus> CheckMayUse(AskedTypes types, SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  if (user == kRootRoleId || types.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  for (const DescriptorId id : types) {
    if (!IsOwnType(TypeId{id}) && FindType(TypeId{id}) != nullptr) {
      CO_RETURN_IF_ERROR(CheckMayUseBuiltin(*roles, context->scope.database_id, user,
                                            BuiltinTypeObject(TypeId{id})));
      continue;
    }
    CO_ASSIGN_OR_RETURN(const CatalogView::Loaded loaded,
                        co_await context->catalog->LoadRelation(context->txn, id));
    if (!loaded.relation.has_value()) continue;  // dropped by this very statement
    const Relation& type = *loaded.relation;
    CO_ASSIGN_OR_RETURN(const RelationAccess access, co_await ReadRelationAccess(context->txn, id));
    const Privileges held = HeldOnRelation(*roles, user, type, access).granted;
    if ((held & privilege::kUsage) != 0) continue;
    CO_ASSIGN_OR_RETURN(const std::string schema, co_await PrefixOf(SchemaOf(type), context));
    co_return Denied("type " + schema + QuoteIdentifier(NameOf(type)));
  }
  co_return SqlStatus();
}

void NoteNamedTypes(const Relation* before, const Relation& after, SchemaContext* context) {
  if (context->scope.user == kRootRoleId) return;
  NamedTypeCollector earlier;
  NamedTypeCollector now;
  VisitReferences(after, &now);
  if (before != nullptr && !now.texts.empty()) VisitReferences(*before, &earlier);
  now.AddThoseBeyond(std::move(earlier), &context->named_types);
}

void NoteNamedTypes(std::vector<Policy> before, std::vector<Policy> after, SchemaContext* context) {
  NamedTypeCollector earlier;
  NamedTypeCollector now;
  for (Policy& policy : before) VisitReferences(&policy, &earlier);
  for (Policy& policy : after) VisitReferences(&policy, &now);
  now.AddThoseBeyond(std::move(earlier), &context->named_types);
}

Task<SqlStatus> CheckMayUseNamedTypes(SchemaContext* context) {
  return CheckMayUse(std::exchange(context->named_types, {}), context);
}

Task<SqlStatus> CheckMayUseLanguage(DescriptorId language, SchemaContext* context) {
  std::string what = "language " + std::string(FindLanguage(language)->name);
  const DescriptorId place = LanguagePlace(language, context->scope.database_id);
  co_return co_await CheckPlace(place, std::move(what), privilege::kUsage, context);
}

AskedTypes AskedTypesOf(const Relation& relation) {
  AskedTypes types;
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      if (!column.hidden || IsOwnType(column.type.id))
        AddAskedType(column.type, column.domain, &types);
    }
  }
  if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns) AddAskedType(column.type, 0, &types);
  }
  if (const TypePtr type = AsType(relation)) {
    AddAskedType(type->base, type->base_domain, &types);
    for (const TypeField& field : type->fields) AddAskedType(field.type, field.domain, &types);
  }
  return types;
}

Task<SqlStatus> PutNewAccess(Relation relation, SchemaContext* context) {
  SqlStatus allowed = co_await CheckMayUse(AskedTypesOf(relation), context);
  CO_RETURN_IF_ERROR(allowed);
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  RelationAccess access;
  access.acl = roles->AclOfNew(OwnerOf(relation), SchemaOf(relation), ClassOf(relation));
  if (access.acl.has_value()) PutRelationAccess(context->txn, IdOf(relation), access);
  co_return SqlStatus();
}

}  // namespace steno::sql
