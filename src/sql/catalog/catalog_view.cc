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
#include "sql/catalog/objects/extensions.h"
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
  has_asked_about_public_ = has_asked_about_public_ || user == kPublicRole;
  // Roles that the transaction has read itself may be older than the epoch.
  if (user == kPublicRole) return roles_cached_ ? roles_.get() : FindRoles(kRootRoleId);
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

SqlResult<ClusterFormat> CatalogView::FindNameFormat(NamedObject name) {
  const auto known = name_formats_.find(name);
  if (known != name_formats_.end()) return known->second;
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
    for (const ViewDescriptor::Column& column : view->columns) add(column.type, column.domain);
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
  ASSIGN_OR_RETURN(SchemaEntry found, Resolver(this).Find(NameKind::kRelation, schema, name));
  if (!found.exists()) return errors::UndefinedTable(Dotted(schema, name));
  if (found.object.has_value() && IsQueryable(*found.object)) return *std::move(found.object);
  return errors::Make(sqlstate::kWrongObjectType,
                      "cannot open relation \"" + std::string(name) + "\"")
      .WithDetail(std::string("This operation is not supported for ") +
                  (found.object.has_value() ? "composite types." : "indexes."));
}

SqlResult<SchemaEntry> CatalogView::Look(std::string_view schema, std::string_view key) {
  using enum SchemaEntry::State;
  const Loaded* const found = FindLoaded(schema, key);
  if (found == nullptr) return NeedsLoading();
  if (found->is_index)
    return SchemaEntry{.state = kStored, .entry = {.kind = NamespaceEntry::Kind::kIndex}};
  if (!found->relation.has_value())
    return SchemaEntry{.state = found->schema_missing ? kNoSchema : kMissing};
  ASSIGN_OR_RETURN(const bool is_open, MaySee(*found->relation));
  if (!is_open) return SchemaEntry{.state = kClosed};
  // Also if the resolver skips it, since an object of another kind may take its name.
  ASSIGN_OR_RETURN(Relation object, Use(*found));
  return SchemaEntry::Of(std::move(object));
}

SqlResult<bool> CatalogView::MayUseBuiltInSchema(DescriptorId schema) {
  if (scope_.user == kRootRoleId) return true;
  const Roles* const roles = FindRoles(scope_.user);
  if (roles == nullptr) return NeedsLoading();
  return CheckMayUseBuiltin(*roles, scope_.database_id, scope_.user, BuiltinSchemaObject(schema))
      .has_value();
}

SqlResult<std::string> CatalogView::ExtensionSchema(std::string_view extension) {
  const CatalogSnapshot* const catalog = Snapshot();
  if (catalog == nullptr) return NeedsLoading();
  return SchemaOfCreatedExtension(*catalog, scope_.database_id, extension);
}

const CatalogView::Loaded* CatalogView::FindLoaded(std::string_view schema, std::string_view name) {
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

SqlResult<TypePtr> CatalogView::FindType(std::string_view schema, std::string_view name) {
  if (schema == kByIdSchema) {
    DescriptorId id = 0;
    std::from_chars(name.data(), name.data() + name.size(), id);
    return FindType(id);
  }
  ASSIGN_OR_RETURN(const SchemaEntry found, Resolver(this).Find(NameKind::kType, schema, name));
  if (found.state == SchemaEntry::State::kNoSchema) return errors::UndefinedSchema(schema);
  return found.object.has_value() && !found.is_array ? AsType(*found.object) : TypePtr();
}

template <typename Ptr>
SqlResult<std::vector<Ptr>> CatalogView::FindEvery(std::string_view schema, std::string_view key) {
  ASSIGN_OR_RETURN(const std::vector<SchemaEntry> all,
                   Resolver(this).Candidates(NameKind::kRoutine, schema, key));
  std::vector<Ptr> out;
  out.reserve(all.size());
  for (const SchemaEntry& one : all) out.push_back(std::get<Ptr>(*one.object));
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
  if (const VirtualTable* found = FindVirtualTable(id)) return Relation(DescriptorToBind(*found));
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
