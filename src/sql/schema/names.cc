// Names of relations: where they are, where new ones go, and how unnamed ones are called.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "base/utf8.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/upgrade/pattern_users.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/exec/write/open_writers.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/index/outdated_keys.h"
#include "sql/schema/name_reader.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/row_types.h"
#include "sql/schema/table_locking.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/string_types.h"

namespace steno::sql {

bool IsSystemSchema(std::string_view schema) {
  return schema == "pg_catalog" || schema == "information_schema";
}

namespace {

SqlStatus CheckDatabase(const ast::QualifiedName& name, const CatalogScope& scope) {
  if (name.catalog.empty() || name.catalog == scope.database) return {};
  return errors::FeatureNotSupported(
      fmt::format("cross-database references are not implemented: \"{}.{}.{}\"", name.catalog,
                  name.schema, name.name));
}

// The id of a schema; 0: there is none.
Task<SqlResult<DescriptorId>> FindSchemaId(std::string schema, SchemaContext* context) {
  auto entry = co_await Catalog::FindEntry(context->txn, context->scope.database_id,
                                           std::move(schema), /*lock=*/false);
  CO_RETURN_IF_ERROR(entry);
  co_return entry->has_value() ? (*entry)->id : DescriptorId{0};
}

// `name` is one in kByIdSchema.
Task<SqlResult<std::optional<FoundEntry>>> FindTableById(std::string name, SchemaContext* context,
                                                         bool lock) {
  std::optional<FoundEntry> found;
  DescriptorId id = 0;
  if (!absl::SimpleAtoi(name, &id)) co_return found;
  CO_ASSIGN_OR_RETURN(const auto stored, co_await Catalog::ReadDescriptor(context->txn, id, lock));
  if (const auto* table = stored.has_value() ? std::get_if<TableDescriptor>(&*stored) : nullptr) {
    found = FoundEntry{{.kind = NamespaceEntry::Kind::kTable, .id = id}, table->schema_id};
  }
  co_return found;
}

SqlError CannotChangeBuiltIn(const ast::QualifiedName& name, const SchemaEntry& found) {
  if (found.entry.kind == NamespaceEntry::Kind::kType) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("\"{}\" is built in", NameInKey(name.name)))
        .WithHint("If you have an object of that name, write its schema.");
  }
  if (name.schema != kStenoSchema) {
    return errors::InsufficientPrivilege(
        fmt::format("permission denied: \"{}\" is a system catalog", name.name));
  }
  SqlError error = errors::InsufficientPrivilege(
      fmt::format("permission denied: \"{}.{}\" is kept by the server", name.schema, name.name));
  if (name.name != KeysTable()->name) return error;
  return std::move(error).WithHint("DELETE FROM steno.kv removes keys, as their history tells.");
}

}  // namespace

std::string Dotted(const ast::QualifiedName& name) {
  return name.schema.empty() || name.schema == kByIdSchema ? name.name
                                                           : name.schema + "." + name.name;
}

Task<SqlResult<DescriptorId>> SchemaToCreateIn(ast::QualifiedName name, SchemaContext* context) {
  CO_RETURN_IF_ERROR(CheckDatabase(name, context->scope));
  if (context->host->creates_temporary()) {
    if (!name.schema.empty() && name.schema != kTemporarySchema) {
      co_return errors::Make(sqlstate::kInvalidTableDefinition,
                             "cannot create temporary relation in non-temporary schema")
          .At(name.position);
    }
    CO_ASSIGN_OR_RETURN(const bool allowed, co_await MayUsePlace(context->scope.database_id,
                                                                 privilege::kTemporary, context));
    if (allowed) co_return kTemporarySchemaId;
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied to create temporary tables in database \"{}\"",
                    context->scope.database));
  }
  std::string schema = name.schema;
  if (schema.empty()) {
    CO_ASSIGN_OR_RETURN(schema, co_await ReadCreationSchema(context));
  }
  if (schema.empty()) {
    co_return errors::Make(sqlstate::kInvalidSchemaName,
                           "no schema has been selected to create in");
  }
  if (schema == kTemporarySchema) {
    co_return errors::FeatureNotSupported("only relations can be made in schema pg_temp");
  }
  if (IsSystemSchema(schema)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied to create \"{}.{}\"", schema, name.name))
        .WithDetail("System catalog modifications are currently disallowed.");
  }
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await FindSchemaId(schema, context));
  if (id == 0) co_return errors::UndefinedSchema(schema);
  CO_RETURN_IF_ERROR(co_await CheckPlace(id, "schema " + schema, privilege::kCreate, context));
  co_return id;
}

Task<SqlResult<std::optional<FoundEntry>>> FindStored(NameKind kind, ast::QualifiedName name,
                                                      SchemaContext* context, bool lock) {
  CO_RETURN_IF_ERROR(CheckDatabase(name, context->scope));
  if (name.schema == kByIdSchema) co_return co_await FindTableById(name.name, context, lock);
  if (IsSystemSchema(name.schema)) co_return CannotChangeBuiltIn(name, SchemaEntry());
  CO_ASSIGN_OR_RETURN(const SchemaEntry found, co_await ReadName(kind, name, lock, context));
  if (found.state == SchemaEntry::State::kNoSchema) co_return errors::UndefinedSchema(name.schema);
  // Scripts may drop their own type of that name if it exists, so an extension's does not count.
  if (!found.exists() || found.is_array || found.schema.empty())
    co_return std::optional<FoundEntry>();
  if (found.state == SchemaEntry::State::kBuiltIn) co_return CannotChangeBuiltIn(name, found);
  co_return std::optional(FoundEntry{found.entry, found.schema_id});
}

Task<SqlResult<std::optional<FoundEntry>>> FindRelation(ast::QualifiedName name,
                                                        SchemaContext* context, bool lock) {
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await FindStored(NameKind::kRelation, name, context, lock));
  if (found.has_value() || name.schema == kByIdSchema) co_return found;
  CO_ASSIGN_OR_RETURN(const SchemaEntry type,
                      co_await ReadName(NameKind::kType, std::move(name), lock, context));
  if (type.state != SchemaEntry::State::kStored || type.is_array) co_return found;
  co_return std::optional(FoundEntry{type.entry, type.schema_id});
}

namespace {

// What reads and prints values of the table finds their types in the statement's view.
Task<SqlStatus> LoadTypes(Relation relation, SchemaContext* context) {
  const TablePtr table = AsTable(relation);
  if (table == nullptr) co_return SqlStatus();
  std::set<DescriptorId> ids;
  for (const ColumnDescriptor& column : table->columns) {
    if (column.domain != 0) ids.insert(StoredDomainOf(column.domain));
    if (IsOwnType(column.type.id)) {
      ids.insert(static_cast<DescriptorId>(EnumOf(column.type.id)));
    }
  }
  for (const DescriptorId id : ids) {
    if (context->view->KnownType(id) != nullptr) continue;
    auto loaded = co_await context->catalog->LoadRelation(context->txn, id);
    CO_RETURN_IF_ERROR(loaded);
    context->view->Provide(id, *std::move(loaded));
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<Relation>> LockRelation(DescriptorId id, SchemaContext* context) {
  auto descriptor = co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/true);
  CO_RETURN_IF_ERROR(descriptor);
  std::optional<Relation> relation;
  if (descriptor->has_value()) relation = RelationOf(**std::move(descriptor));
  if (!relation.has_value()) {
    co_return errors::DataCorrupted(fmt::format("relation {} of the catalog cannot be read", id));
  }
  CO_RETURN_IF_ERROR(co_await LockRowsOf(*relation, context));
  if (TypePtr rows = RowTypeOf(*relation)) context->row_types.try_emplace(id, std::move(rows));
  context->relations.insert_or_assign(id, *relation);
  if (context->effects != nullptr) context->effects->before.try_emplace(id, *relation);
  SqlStatus known = co_await LoadTypes(*relation, context);
  CO_RETURN_IF_ERROR(known);
  co_return *std::move(relation);
}

Task<SqlResult<TableDescriptor>> LockTable(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(id, context));
  const TablePtr table = AsTable(relation);
  if (table == nullptr) {
    co_return errors::DataCorrupted(fmt::format("table {} of the catalog cannot be read", id));
  }
  co_return *table;
}

Task<SqlResult<std::optional<Relation>>> LockUnchecked(ast::QualifiedName name,
                                                       SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::optional<FoundEntry> found, co_await FindRelation(name, context));
  if (!found.has_value()) co_return std::optional<Relation>();
  if (found->entry.kind == NamespaceEntry::Kind::kIndex) {
    co_return errors::WrongObjectType(name.name, "a table");
  }
  CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(found->entry.id, context));
  co_return std::optional(std::move(relation));
}

Task<SqlResult<std::optional<Relation>>> LockRelation(ast::QualifiedName name,
                                                      SchemaContext* context, Privileges enough) {
  CO_ASSIGN_OR_RETURN(std::optional<Relation> relation,
                      co_await LockUnchecked(std::move(name), context));
  if (relation.has_value()) CO_RETURN_IF_ERROR(co_await CheckMayChange(*relation, enough, context));
  co_return relation;
}

Task<SqlResult<std::optional<TableDescriptor>>> LockTable(ast::QualifiedName name,
                                                          SchemaContext* context,
                                                          Privileges enough) {
  CO_ASSIGN_OR_RETURN(const std::optional<Relation> relation,
                      co_await LockRelation(name, context, enough));
  if (!relation.has_value()) co_return std::optional<TableDescriptor>();
  const TablePtr table = AsTable(*relation);
  if (table == nullptr) co_return errors::WrongObjectType(name.name, "a table");
  co_return std::optional(*table);
}

Task<SqlStatus> CheckNameIsFree(DescriptorId schema_id, std::string name, SchemaContext* context) {
  auto taken = co_await Catalog::FindEntry(context->txn, schema_id, name, /*lock=*/true);
  CO_RETURN_IF_ERROR(taken);
  if (!taken->has_value()) co_return SqlStatus();
  if (name == CollationKey(NameInKey(name)))
    co_return errors::DuplicateObject("collation", NameInKey(name));
  if ((*taken)->kind != NamespaceEntry::Kind::kType) co_return errors::DuplicateTable(name);
  CO_ASSIGN_OR_RETURN(const auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, (*taken)->id, /*lock=*/false));
  const auto* const type = stored.has_value() ? std::get_if<TypeDescriptor>(&*stored) : nullptr;
  // A composite type is a relation too.
  if (type != nullptr && type->composite) co_return errors::DuplicateTable(name);
  co_return errors::DuplicateObject("type", name);
}

Task<SqlStatus> CheckNoExtensionType(DescriptorId schema, std::string name,
                                     SchemaContext* context) {
  const std::string_view extension = ExtensionOfType(FindBuiltInType("", name));
  // A restore must accept what a backup has.
  if (extension.empty() || context->scope.run_as_owner) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const DescriptorId database = context->scope.database_id;
  if (SchemaOfCreatedExtension(*catalog, database, extension).empty() ||
      SchemaOfExtension(*catalog, database, extension).id != schema)
    co_return SqlStatus();
  co_return errors::DuplicateObject("type", name);
}

SqlStatus CheckNotInUse(const TableDescriptor& table, std::string_view statement,
                        const SchemaContext& context) {
  // The outer statement would go on with the indexes and constraints that the table had before.
  if (context.writers != nullptr && context.writers->IsChanging(table.id)) {
    return errors::Make("55006", fmt::format("cannot {} \"{}\" because it is being used by active "
                                             "queries in this session",
                                             statement, table.name));
  }
  return CheckNoPendingEvents(table, statement, context);
}

SqlStatus CheckNoPendingEvents(const TableDescriptor& table, std::string_view statement,
                               const SchemaContext& context) {
  if (!context.host->HasDeferredChecks(table.id)) return {};
  return errors::Make("55006", fmt::format("cannot {} \"{}\" because it has pending trigger events",
                                           statement, table.name));
}

SqlStatus SkipOrFail(SqlError error, bool skip, SchemaContext* context) {
  constexpr std::string_view kThereAlready[] = {
      sqlstate::kDuplicateColumn,   sqlstate::kDuplicateObject, sqlstate::kDuplicateFunction,
      sqlstate::kDuplicateDatabase, sqlstate::kDuplicateSchema, sqlstate::kDuplicateTable};
  if (!skip) return error;
  error.message += ", skipping";
  // What is there already keeps its code, as in PostgreSQL; that nothing is there is none.
  if (std::ranges::find(kThereAlready, error.sqlstate) == std::end(kThereAlready)) {
    error.sqlstate = "00000";
  }
  context->notice("NOTICE", error);
  return {};
}

Task<SqlStatus> BindNames(std::function<SqlStatus()> bind, SchemaContext* context) {
  for (;;) {
    context->view->BeginAttempt();
    SqlStatus bound = bind();
    EvalContext* const eval = context->eval;
    const bool lacks_catalog = eval != nullptr && eval->catalog == nullptr;
    if (lacks_catalog && context->view->has_catalog_call()) {
      CO_ASSIGN_OR_RETURN(auto snapshot, co_await context->catalog->LoadSnapshot(
                                             context->txn, Catalog::Dependence::kNone));
      eval->catalog = context->host->KeepCatalog(std::move(snapshot));
      // `bind` may have evaluated the call already, as that of a partition's bound.
      if (!bound.has_value() && eval->catalog != nullptr) continue;
    }
    if (bound.has_value() || !context->view->has_needs()) co_return bound;
    SqlStatus loaded = co_await context->catalog->Load(context->txn, context->view);
    CO_RETURN_IF_ERROR(loaded);
  }
}

Task<SqlResult<std::string>> UnusedName(NameParts parts, DescriptorId schema_id,
                                        const std::vector<std::string>* taken,
                                        SchemaContext* context) {
  for (int number = 0;; ++number) {
    std::string name = ObjectName(parts, number);
    if (std::find(taken->begin(), taken->end(), name) != taken->end()) continue;
    auto entry = co_await Catalog::FindEntry(context->txn, schema_id, name, /*lock=*/true);
    CO_RETURN_IF_ERROR(entry);
    if (!entry->has_value()) co_return name;
  }
}

std::string ObjectName(const NameParts& parts, int number) {
  const std::string label = parts.label + (number == 0 ? "" : std::to_string(number));
  std::string_view table = parts.table;
  std::string_view columns = parts.columns;
  const size_t fixed = (columns.empty() ? 0 : 1) + 1 + label.size();
  const size_t room = static_cast<size_t>(kNameLengthMax) - fixed;
  // The longer part gives way, as PostgreSQL has it.
  while (table.size() + columns.size() > room) {
    std::string_view& longer = table.size() > columns.size() ? table : columns;
    longer = utf8::Truncate(longer, longer.size() - 1);
  }
  std::string name(table);
  if (!columns.empty()) name.append("_").append(columns);
  return name.append("_").append(label);
}

namespace {

// The end of a session does not drop the permanent dependents of its temporary objects.
void WarnOfNewTemporaryDependency(const Relation& relation, const SchemaContext& context) {
  if (IsTemporary(IdOf(relation))) return;
  std::vector<DependencyEntry> entries = DependenciesOf(relation);
  std::erase_if(entries, [](const DependencyEntry& entry) { return !IsTemporary(entry.object); });
  if (entries.empty()) return;
  const auto before = context.relations.find(IdOf(relation));
  if (before != context.relations.end() &&
      std::ranges::includes(DependenciesOf(before->second), entries))
    return;
  context.notice("WARNING",
                 errors::Make("01000", fmt::format("{} {} depends on a temporary object",
                                                   KindOf(relation), ShownName(relation)))
                     .WithDetail("Other sessions cannot use that object.")
                     .WithHint("Drop the temporary object with CASCADE before this session ends."));
}

void Put(Relation relation, SchemaContext* context) {
  WarnOfNewTemporaryDependency(relation, *context);
  // What is temporary concerns no cache but the session's own.
  if (!IsTemporary(IdOf(relation))) context->changes->changed = true;
  // LockRelation has noted it unless it is new.
  if (context->effects != nullptr) context->effects->before.try_emplace(IdOf(relation));
  const auto before = context->relations.find(IdOf(relation));
  if (before != context->relations.end()) NoteChangedTable(before->second, relation, context);
  NoteNamedTypes(before == context->relations.end() ? nullptr : &before->second, relation, context);
  PutRelation(context->txn,
              before == context->relations.end() ? std::nullopt : std::optional(before->second),
              relation);
  context->relations.insert_or_assign(IdOf(relation), std::move(relation));
}

}  // namespace

void PutTable(TableDescriptor table, SchemaContext* context) {
  ++table.version;
  if (IsTemporary(table.id) && context->format < ClusterFormat::kNinth)
    MarkTemporaryPatterns(&table);
  Put(std::make_shared<const TableDescriptor>(WithKeyVersions(std::move(table), *context)),
      context);
}

void PutChanged(Relation relation, SchemaContext* context) {
  std::visit(
      [&](const auto& before) {
        auto changed = std::make_shared<std::remove_cvref_t<decltype(*before)>>(*before);
        ++changed->version;
        Put(std::shared_ptr<const std::remove_cvref_t<decltype(*before)>>(std::move(changed)),
            context);
      },
      relation);
}

void PutSequence(SequenceDescriptor sequence, SchemaContext* context) {
  ++sequence.version;
  Put(std::make_shared<const SequenceDescriptor>(std::move(sequence)), context);
}

}  // namespace steno::sql
