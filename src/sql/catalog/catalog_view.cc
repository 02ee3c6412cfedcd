#include "sql/catalog/catalog_view.h"

#include <algorithm>
#include <charconv>

#include "base/status_macros.h"
#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/name_formats.h"
#include "sql/catalog/search_path.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/parser/ast.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// A code that no client ever sees.
constexpr char kNeedsLoading[] = "NEEDS";

constexpr char kPgCatalog[] = "pg_catalog";
constexpr char kInformationSchema[] = "information_schema";

std::string Dotted(std::string_view schema, std::string_view name) {
  if (schema.empty()) return std::string(name);
  return std::string(schema) + "." + std::string(name);
}

// As by name, the result is a table, a view or a sequence, although any descriptor has an id.
SqlResult<Relation> FindReadableRelation(DescriptorId id, CatalogView* view) {
  ASSIGN_OR_RETURN(Relation found, view->FindRelation(id));
  if (IsQueryable(found)) return found;
  return errors::UndefinedTable(std::to_string(id));
}

// 42501 unless the user has USAGE on pg_catalog or information_schema.
SqlStatus CheckMayLookInto(DescriptorId system_schema, CatalogView* view) {
  const CatalogScope& scope = view->scope();
  if (scope.user == kRootRoleId) return {};
  const Roles* const roles = view->FindRoles(scope.user);
  if (roles == nullptr) return NeedsLoading();
  return CheckMayUseBuiltin(*roles, scope.database_id, scope.user,
                            BuiltinSchemaObject(system_schema));
}

}  // namespace

SqlError NeedsLoading() {
  return errors::Make(kNeedsLoading, "the catalog has to be read first");
}

bool IsNeedsLoading(const SqlError& error) {
  return error.sqlstate == kNeedsLoading;
}

SqlResult<CatalogView*> CatalogView::At(const ast::Expr& time) {
  if (!scope_.resolve_time) {
    return errors::FeatureNotSupported("AS OF SYSTEM TIME is not supported in this place");
  }
  kv::Timestamp& at = times_[{&time, time.position}];
  if (at.empty()) {
    ASSIGN_OR_RETURN(at, scope_.resolve_time(time));
  }
  return ViewAt(at);
}

SqlResult<CatalogView*> CatalogView::Present() {
  if (scope_.now.empty()) return errors::Internal("a historical read without a clock");
  return as_of_ == scope_.now ? this : ViewAt(scope_.now);
}

CatalogView* CatalogView::ViewAt(kv::Timestamp at) {
  std::shared_ptr<CatalogView>& past = past_[at];
  if (past == nullptr) {
    past = std::make_shared<CatalogView>(scope_);
    past->as_of_ = at;
  }
  past->scope_.user = scope_.user;
  return past.get();
}

CatalogView* CatalogView::ViewOf(const TableDescriptor& table) {
  for (CatalogView* past : past_views()) {
    if (past->as_of_ == table.as_of) return past;
  }
  return this;
}

std::vector<CatalogView*> CatalogView::past_views() const {
  std::vector<CatalogView*> views;
  for (const auto& [at, past] : past_) {
    views.push_back(past.get());
    for (CatalogView* nested : past->past_views()) views.push_back(nested);
  }
  return views;
}

CatalogView::Loaded CatalogView::WithTime(Loaded loaded) const {
  if (as_of_.empty() || !loaded.relation.has_value()) return loaded;
  if (const TablePtr table = AsTable(*loaded.relation)) {
    auto marked = std::make_shared<TableDescriptor>(*table);
    marked->as_of = as_of_;
    loaded.relation = TablePtr(std::move(marked));
  }
  return loaded;
}

bool CatalogView::has_needs() const {
  return !needed_names_.empty() || !needed_ids_.empty() || need_snapshot_ || need_roles_ ||
         need_versions_ || need_format_ || !needed_name_formats_.empty() ||
         std::ranges::any_of(past_, [](const auto& past) { return past.second->has_needs(); });
}

void CatalogView::BeginAttempt() {
  for (const auto& [at, past] : past_) past->BeginAttempt();
  used_.clear();
  used_cached_.clear();
  name_guards_.clear();
  needed_names_.clear();
  needed_ids_.clear();
  needed_name_formats_.clear();
  need_snapshot_ = false;
  need_roles_ = false;
  need_versions_ = false;
  need_format_ = false;
}

SqlResult<ClusterFormat> CatalogView::Format() {
  if (!scope_.loads_format) return kNewestFormat;
  if (!format_.has_value()) {
    need_format_ = true;
    return NeedsLoading();
  }
  if (format_->guard.has_value()) name_guards_[format_->guard->key] = format_->guard->version;
  return format_->format;
}

const RelationAccess& CatalogSnapshot::AccessOf(DescriptorId relation) const {
  static const RelationAccess nothing;
  const auto it = access.find(relation);
  return it == access.end() ? nothing : it->second;
}

const CollationDescriptor* FindOwnCollation(const CatalogSnapshot& catalog, DescriptorId oid) {
  const auto found = std::ranges::find(catalog.collations, oid, &CollationDescriptor::id);
  return found == catalog.collations.end() ? nullptr : found->get();
}

const Roles* CatalogView::FindRoles(DescriptorId user) {
  if (roles_ == nullptr) {
    need_roles_ = true;
    return nullptr;
  }
  const StoredRoles& stored = roles_->stored();
  UseRolesVersion(kRolesId, stored.changed_at);
  for (const DescriptorId subject : {user, scope_.database_id}) {
    const auto version = stored.privilege_versions.find(subject);
    if (version != stored.privilege_versions.end()) UseRolesVersion(subject, version->second);
  }
  // The role may be newer than the cached ones, and a member of others.
  if (roles_->Find(user) == nullptr) {
    UseRolesVersion(catalog_records::kRoleAdditionsId, stored.extended_at);
  }
  return roles_.get();
}

void CatalogView::UseRolesVersion(DescriptorId id, kv::Timestamp version) {
  used_[id] = {id, version, Dependency::Kind::kRoles};
  if (roles_cached_) used_cached_.insert(id);
}

void CatalogView::ProvideRoles(RolesPtr roles, bool cached) {
  roles_ = std::move(roles);
  roles_cached_ = cached;
}

const RelationAccess& CatalogView::AccessOf(DescriptorId relation) const {
  static const RelationAccess nothing;
  const auto it = by_id_.find(relation);
  if (it == by_id_.end() && roles_ != nullptr)
    return BuiltinAccessOf(*roles_, scope_.database_id).OfRelation(relation);
  return it == by_id_.end() || it->second.access == nullptr ? nothing : *it->second.access;
}

SqlResult<bool> CatalogView::MaySee(const Relation& relation) {
  if (scope_.user == kRootRoleId || IsTemporary(SchemaOf(relation))) return true;
  if (SchemaOf(relation) == scope_.database_id) return true;  // see kDatabaseScope
  const Roles* const roles = FindRoles(scope_.user);
  if (roles == nullptr) return NeedsLoading();
  const auto may_use = [this](const Roles& of, DescriptorId schema) {
    return of.MayUse(scope_.user, schema, privilege::kUsage);
  };
  const PastAccess* const past = AccessOf(IdOf(relation)).past.get();
  if (past == nullptr || roles->IsSuperuser(scope_.user)) {
    if (may_use(*roles, SchemaOf(relation))) return true;
    // No guard proves a cached relation that is skipped, and another schema may have the name by
    // now. A new read of the name comes with a guard for its schema.
    for (const auto& [name, loaded] : by_name_) {
      if (!loaded.cached || IdOf(*loaded.relation) != IdOf(relation)) continue;
      reads_anew_ = true;
      needed_names_.insert(name);
      return NeedsLoading();
    }
    // After a GRANT it would hide what the search path finds next.
    UseRolesVersion(catalog_records::kRoleAdditionsId, roles->stored().extended_at);
    return false;
  }
  const bool schema_is_gone =
      past->last_roles != nullptr && !roles->stored().places.contains(past->last_schema);
  return may_use(*past->roles, SchemaOf(relation)) &&
         may_use(schema_is_gone ? *past->last_roles : *roles, past->last_schema);
}

SqlResult<bool> CatalogView::HidesBuiltIn(const Relation& object, DescriptorId owner,
                                          ClusterFormat added_in, DescriptorId overload) {
  if (owner == scope_.user || owner == kRootRoleId) return true;
  if (PrecedesBuiltIns(SchemaName(SchemaOf(object)), scope_.search_path)) return true;
  const Roles* const roles = FindRoles(owner);
  if (roles == nullptr) return NeedsLoading();
  if (roles->IsSuperuser(owner)) return true;
  NamedObject name = NamedObjectOf(object, overload);
  const auto known = name_formats_.find(name);
  if (known != name_formats_.end()) return known->second < added_in;
  needed_name_formats_.insert(std::move(name));
  return NeedsLoading();
}

SqlResult<Relation> CatalogView::Use(const Loaded& loaded) {
  Relation relation = *loaded.relation;
  const DescriptorId id = IdOf(relation);
  Dependency& used = used_[id] = {id, loaded.version};
  if (const TablePtr table = AsTable(relation)) {
    used.tablespace = table->tablespace;
    used.kind =
        table->is_partitioned() ? Dependency::Kind::kPartitionedTable : Dependency::Kind::kTable;
  } else if (const TypePtr type = AsType(relation); type != nullptr && type->is_domain()) {
    used.kind = Dependency::Kind::kDomain;
  }
  if (loaded.cached) used_cached_.insert(id);
  RETURN_IF_ERROR(UseTypes(relation));
  return relation;
}

SqlStatus CatalogView::UseTypes(const Relation& relation) {
  std::set<DescriptorId> ids;
  const auto add = [&](Type type, DescriptorId domain) {
    if (domain != 0) ids.insert(StoredDomainOf(domain));
    if (IsOwnType(type.id)) ids.insert(static_cast<DescriptorId>(EnumOf(type.id)));
  };
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) add(column.type, column.domain);
  } else if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns) add(column.type, 0);
  } else if (const TypePtr type = AsType(relation)) {
    for (const TypeField& field : type->fields) add(field.type, field.domain);
    add(type->base, type->base_domain);
  } else if (const RoutinePtr routines = AsRoutine(relation)) {
    for (const Routine& routine : routines->routines) {
      add(routine.result, 0);
      if (routine.aggregate.has_value()) add(routine.aggregate->state, 0);
      for (const Routine::Parameter& parameter : routine.parameters) add(parameter.type, 0);
    }
  } else if (const DefinitionPtr all = AsDefinition(relation)) {
    for (const CatalogDefinition& one : all->definitions) {
      for (const SignatureType& operand : SignatureTypesOf(one)) add(operand.type, 0);
      if (const auto* op = std::get_if<OperatorDefinition>(&one.details)) add(op->result.type, 0);
    }
  }
  // All that is missing is asked for at once.
  bool missing = false;
  for (const DescriptorId id : ids) {
    const SqlResult<TypePtr> type = FindType(id);
    if (type.has_value()) continue;
    if (!IsNeedsLoading(type.error())) return type.error();
    missing = true;
  }
  return missing ? SqlStatus(NeedsLoading()) : SqlStatus();
}

SqlResult<TablePtr> CatalogView::FindTable(std::string_view database, std::string_view schema,
                                           std::string_view name) {
  ASSIGN_OR_RETURN(const Relation relation, FindRelation(database, schema, name));
  TablePtr table = AsTable(relation);
  if (table == nullptr) return errors::WrongObjectType(name, "a table");
  return table;
}

SqlResult<Relation> CatalogView::FindRelation(std::string_view database, std::string_view schema,
                                              std::string_view name) {
  if (!database.empty() && database != scope_.database) {
    return errors::FeatureNotSupported("cross-database references are not implemented: \"" +
                                       std::string(database) + "." + Dotted(schema, name) + "\"");
  }
  if (schema == kByIdSchema) {
    DescriptorId id = 0;
    std::from_chars(name.data(), name.data() + name.size(), id);
    return FindReadableRelation(id, this);
  }
  // Another name for the built-in schema steno, which no user's schema can have.
  if (schema == "pg_steno") {
    const std::optional<Relation> builtin = FindStenoRelation(name);
    if (!builtin.has_value()) return errors::UndefinedTable(Dotted(schema, name));
    return *builtin;
  }
  if (schema == kStenoSchema && FindStenoRelation(name).has_value()) {
    // Users may have a schema of that name, whose tables come first.
    const Loaded* const own = Look(schema, name);
    if (own == nullptr) return NeedsLoading();
    if (!own->relation.has_value()) return *FindStenoRelation(name);
  }
  if (schema == kPgCatalog) RETURN_IF_ERROR(CheckMayLookInto(kPgCatalogId, this));
  if (schema == kInformationSchema) {
    RETURN_IF_ERROR(CheckMayLookInto(kInformationSchemaId, this));
    const VirtualTable* found = FindVirtualTable(kInformationSchemaId, name);
    if (found != nullptr) return Relation(DescriptorOf(*found));
    return errors::UndefinedTable(Dotted(schema, name));
  }
  if (schema.empty() || schema == kPgCatalog) {
    const VirtualTable* found = FindVirtualTable(kPgCatalogId, name);
    if (found != nullptr) return Relation(DescriptorOf(*found));
    if (!schema.empty()) return errors::UndefinedTable(Dotted(schema, name));
  }
  for (const std::string& candidate :
       SchemasToSearch(schema, scope_.search_path, NameKind::kRelation)) {
    if (schema.empty() && candidate == kInformationSchema) {
      const VirtualTable* found = FindVirtualTable(kInformationSchemaId, name);
      if (found == nullptr) continue;
      const SqlStatus allowed = CheckMayLookInto(kInformationSchemaId, this);
      if (allowed.has_value()) return Relation(DescriptorOf(*found));
      if (IsNeedsLoading(allowed.error())) return allowed.error();
      continue;
    }
    const Loaded* found = Look(candidate, name);
    if (found == nullptr) return NeedsLoading();
    if (found->is_index) {
      return errors::Make(sqlstate::kWrongObjectType,
                          "cannot open relation \"" + std::string(name) + "\"")
          .WithDetail("This operation is not supported for indexes.");
    }
    const bool relation = found->relation.has_value() && IsQueryable(*found->relation);
    // A relation may take the name of a type that is skipped.
    if (!relation && found->relation.has_value()) RETURN_IF_ERROR(Use(*found));
    if (!relation) continue;
    ASSIGN_OR_RETURN(const bool visible, MaySee(*found->relation));
    if (visible) return Use(*found);
    // The search path leaves out what is closed.
    if (!schema.empty()) {
      return errors::InsufficientPrivilege("permission denied for schema " + std::string(schema));
    }
  }
  return errors::UndefinedTable(Dotted(schema, name));
}

const CatalogView::Loaded* CatalogView::Look(std::string_view schema, std::string_view name) {
  RelationName key{schema, name};
  const auto it = by_name_.find(key);
  if (it == by_name_.end()) {
    needed_names_.insert(std::move(key));
    return nullptr;
  }
  for (const kv::Guard& guard : it->second.name_guards)
    name_guards_.emplace(guard.key, guard.version);
  return &it->second;
}

template <typename Ptr>
SqlResult<Ptr> CatalogView::FindFirst(std::string_view schema, std::string_view key) {
  for (const std::string& candidate :
       SchemasToSearch(schema, scope_.search_path, NameKind::kRelation)) {
    if (candidate == kPgCatalog || candidate == kInformationSchema) continue;
    const Loaded* found = Look(candidate, key);
    if (found == nullptr) return NeedsLoading();
    if (found->schema_missing && !schema.empty()) return errors::UndefinedSchema(schema);
    if (!found->relation.has_value()) continue;
    if (!std::holds_alternative<Ptr>(*found->relation)) continue;
    ASSIGN_OR_RETURN(const bool visible, MaySee(*found->relation));
    if (!visible && schema.empty()) continue;
    if (!visible) return errors::InsufficientPrivilege("permission denied for schema " + candidate);
    ASSIGN_OR_RETURN(const Relation object, Use(*found));
    return std::get<Ptr>(object);
  }
  return Ptr();
}

SqlResult<CollationPtr> CatalogView::FindCollation(std::string_view schema, std::string_view name) {
  return FindFirst<CollationPtr>(schema, CollationKey(name));
}

SqlResult<TypePtr> CatalogView::FindType(std::string_view schema, std::string_view name) {
  if (schema == kByIdSchema) {
    DescriptorId id = 0;
    std::from_chars(name.data(), name.data() + name.size(), id);
    return FindType(id);
  }
  ASSIGN_OR_RETURN(TypePtr own, FindFirst<TypePtr>(schema, name));
  if (own != nullptr) return own;
  // These come last, so that they hide no type that a user created under release 0.3.
  const bool is_standard = schema.empty()
                               ? std::ranges::count(scope_.search_path, kInformationSchema) > 0
                               : schema == kInformationSchema;
  return is_standard ? BuiltinDomain(name) : TypePtr();
}

template <typename Ptr>
SqlResult<std::vector<Ptr>> CatalogView::FindEvery(std::string_view schema, std::string_view key) {
  std::vector<Ptr> out;
  bool missing = false;
  for (const std::string& candidate :
       SchemasToSearch(schema, scope_.search_path, NameKind::kRoutine)) {
    if (candidate == kPgCatalog || candidate == kInformationSchema) continue;
    const Loaded* found = Look(candidate, key);
    missing = missing || found == nullptr;
    if (found == nullptr || !found->relation.has_value()) continue;
    ASSIGN_OR_RETURN(const bool visible, MaySee(*found->relation));
    if (!visible && schema.empty()) continue;
    if (!visible) {
      return errors::InsufficientPrivilege("permission denied for schema " + std::string(schema));
    }
    ASSIGN_OR_RETURN(const Relation relation, Use(*found));
    out.push_back(std::get<Ptr>(relation));
  }
  if (missing) return NeedsLoading();
  return out;
}

SqlResult<std::vector<RoutinePtr>> CatalogView::FindRoutines(std::string_view schema,
                                                             std::string_view name) {
  return FindEvery<RoutinePtr>(schema, RoutineKey(name));
}

SqlResult<std::vector<DefinitionPtr>> CatalogView::FindDefinitions(DefinitionClass of,
                                                                   std::string_view schema,
                                                                   std::string_view name) {
  return FindEvery<DefinitionPtr>(schema, DefinitionKey(of, name));
}

template <typename Ptr>
SqlResult<Ptr> CatalogView::FindById(DescriptorId id) {
  const auto it = by_id_.find(id);
  if (it == by_id_.end()) {
    needed_ids_.insert(id);
    return NeedsLoading();
  }
  const Loaded& loaded = it->second;
  if (!loaded.relation.has_value() || !std::holds_alternative<Ptr>(*loaded.relation)) return Ptr();
  ASSIGN_OR_RETURN(const Relation object, Use(loaded));
  return std::get<Ptr>(object);
}

SqlResult<RoutinePtr> CatalogView::FindRoutines(DescriptorId id) {
  if (RoutinePtr builtin = BuiltinRoutine(id)) return builtin;
  return FindById<RoutinePtr>(id);
}

SqlResult<DefinitionPtr> CatalogView::FindDefinitions(DescriptorId id) {
  return FindById<DefinitionPtr>(id);
}

SqlResult<TypePtr> CatalogView::FindType(DescriptorId id) {
  if (TypePtr builtin = BuiltinDomain(id)) return builtin;
  if (IsDomainArray(id)) {
    ASSIGN_OR_RETURN(const TypePtr element, FindType(StoredDomainOf(id)));
    return ArrayOfDomain(element);
  }
  return FindById<TypePtr>(id);
}

TypePtr CatalogView::KnownType(DescriptorId id) const {
  if (TypePtr builtin = BuiltinDomain(id)) return builtin;
  if (IsDomainArray(id)) return ArrayOfDomain(KnownType(StoredDomainOf(id)));
  const auto it = by_id_.find(id);
  const bool known = it != by_id_.end() && it->second.relation.has_value();
  if (known) return AsType(*it->second.relation);
  for (const auto& [at, past] : past_) {
    if (TypePtr type = past->KnownType(id)) return type;
  }
  return nullptr;
}

template <typename Ptr>
std::vector<Ptr> CatalogView::AllLoaded() const {
  std::vector<Ptr> out;
  for (const auto& [at, past] : past_) {
    for (Ptr& one : past->template AllLoaded<Ptr>()) {
      if (!by_id_.contains(one->id)) out.push_back(std::move(one));
    }
  }
  for (const auto& [id, loaded] : by_id_) {
    if (!loaded.relation.has_value()) continue;
    if (const Ptr* const one = std::get_if<Ptr>(&*loaded.relation)) out.push_back(*one);
  }
  return out;
}

std::vector<TypePtr> CatalogView::types() const {
  return AllLoaded<TypePtr>();
}

std::vector<CollationPtr> CatalogView::collations() const {
  return AllLoaded<CollationPtr>();
}

std::string CatalogView::SchemaName(DescriptorId id) const {
  if (id == kPgCatalogId) return kPgCatalog;
  if (id == kInformationSchemaId) return kInformationSchema;
  if (id == kStenoSchemaId) return kStenoSchema;
  const auto it = schema_names_.find(id);
  return it == schema_names_.end() ? "" : it->second;
}

SqlResult<TablePtr> CatalogView::FindTable(DescriptorId id) {
  ASSIGN_OR_RETURN(const Relation relation, FindRelation(id));
  TablePtr table = AsTable(relation);
  if (table == nullptr) return errors::UndefinedTable(std::to_string(id));
  return table;
}

SqlResult<TablePtr> CatalogView::FindPrunable(DescriptorId id) {
  const auto earlier = used_.find(id);
  const bool has_other_use = earlier != used_.end() && !earlier->second.prunable;
  ASSIGN_OR_RETURN(TablePtr table, FindTable(id));
  used_.at(id).prunable = !has_other_use && !table->is_partitioned();
  return table;
}

SqlResult<Relation> CatalogView::FindRelation(DescriptorId id) {
  if (TypePtr domain = BuiltinDomain(id)) return Relation(std::move(domain));
  if (const VirtualTable* found = FindVirtualTable(id)) return Relation(DescriptorOf(*found));
  if (std::optional<Relation> found = FindStenoRelation(id)) return *std::move(found);
  const auto it = by_id_.find(id);
  if (it == by_id_.end()) {
    needed_ids_.insert(id);
    return NeedsLoading();
  }
  if (!it->second.relation.has_value()) return errors::UndefinedTable(std::to_string(id));
  return Use(it->second);
}

const CatalogSnapshot* CatalogView::Snapshot() {
  if (snapshot_ == nullptr) need_snapshot_ = true;
  return snapshot_.get();
}

std::vector<kv::Guard> CatalogView::name_guards() const {
  std::vector<kv::Guard> guards;
  guards.reserve(name_guards_.size());
  for (const auto& [key, version] : name_guards_) guards.push_back({key, version});
  return guards;
}

std::vector<Dependency> CatalogView::dependencies() const {
  std::vector<Dependency> out;
  out.reserve(used_.size());
  for (const auto& [id, used] : used_) out.push_back(used);
  return out;
}

std::vector<Dependency> CatalogView::cached_dependencies() const {
  std::vector<Dependency> out;
  out.reserve(used_cached_.size());
  for (const DescriptorId id : used_cached_) out.push_back(used_.at(id));
  return out;
}

void CatalogView::Provide(RelationName name, Loaded loaded) {
  loaded = WithTime(std::move(loaded));
  if (loaded.relation.has_value()) {
    by_id_[IdOf(*loaded.relation)] = loaded;
    schema_names_[SchemaOf(*loaded.relation)] = name.first;
  }
  by_name_[std::move(name)] = std::move(loaded);
}

void CatalogView::Provide(DescriptorId id, Loaded loaded) {
  loaded = WithTime(std::move(loaded));
  by_id_[id] = std::move(loaded);
}

void CatalogView::ProvideSnapshot(std::shared_ptr<const CatalogSnapshot> snapshot) {
  snapshot_ = std::move(snapshot);
}

}  // namespace steno::sql
