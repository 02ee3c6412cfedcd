// Schemas: CREATE, DROP and ALTER .. RENAME of them, and ALTER .. SET SCHEMA of what is in them.
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/access/default_privileges.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/members.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlResult<std::optional<SchemaDescriptor>>> LockSchema(std::string name,
                                                            SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, database, name, /*lock=*/true));
  // Release 0.4 can rename pg_temp, which leaves a name without a schema.
  if (!entry.has_value() || (IsTemporary(entry->id) && name != kTemporarySchema))
    co_return std::optional<SchemaDescriptor>();
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, entry->id, /*lock=*/true));
  if (!descriptor.has_value() || !std::holds_alternative<SchemaDescriptor>(*descriptor)) {
    co_return errors::DataCorrupted(fmt::format("schema {} of the catalog cannot be read", name));
  }
  co_return std::optional(std::get<SchemaDescriptor>(*descriptor));
}

SqlStatus CheckSchemaName(const std::string& name) {
  if (!name.starts_with("pg_") && name != "information_schema") return {};
  if (name == "information_schema") return errors::DuplicateSchema(name);
  return errors::Make("42939", fmt::format("unacceptable schema name \"{}\"", name))
      .WithDetail("The prefix \"pg_\" is reserved for system schemas.");
}

// What is in the schema, but for indexes, which are parts of their tables.
Task<SqlResult<std::vector<Relation>>> RelationsIn(DescriptorId schema_id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await Catalog::ReadEntries(context->txn, schema_id));
  std::vector<Relation> relations;
  for (const NamespaceEntry& entry : entries) {
    if (entry.kind == NamespaceEntry::Kind::kIndex) continue;
    CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(entry.id, context));
    relations.push_back(std::move(relation));
  }
  co_return relations;
}

// What goes with the schema, as CASCADE tells of it: by age, and without what belongs to others.
std::vector<std::string> Told(std::vector<Relation> inside, const std::string& schema,
                              const CatalogScope& scope) {
  std::ranges::sort(inside, {}, [](const Relation& relation) { return IdOf(relation); });
  const bool visible = scope.path.Has(schema);
  const std::string prefix = visible ? "" : QuoteIdentifier(schema) + ".";
  std::vector<std::string> told;
  for (const Relation& relation : inside) {
    const SequencePtr sequence = AsSequence(relation);
    if (sequence != nullptr && sequence->owner_table != 0) continue;
    if (HoldsMembers(relation)) {
      for (const DescriptorMember& member : MembersOf(relation))
        told.push_back(DescribeMember(relation, member, prefix));
      continue;
    }
    told.push_back(fmt::format("{} {}{}", KindOf(relation), prefix, ShownName(relation)));
  }
  return told;
}

// Drops the schemas, and the relations, which are all that is in them. `told`: what goes, in words.
Task<SqlStatus> Remove(std::vector<SchemaDescriptor> schemas, std::vector<Relation> relations,
                       std::vector<std::string> told, SchemaContext* context) {
  for (const Relation& relation : relations) {
    if (const TablePtr table = AsTable(relation)) {
      CO_RETURN_IF_ERROR(CheckNotInUse(*table, "DROP TABLE", *context));
    }
  }
  if (!relations.empty()) {
    SqlStatus dropped = co_await DropWithDependents(
        std::move(relations), "", ast::DropBehavior::kCascade, context, std::move(told));
    CO_RETURN_IF_ERROR(dropped);
  }
  for (const SchemaDescriptor& schema : schemas) {
    SqlStatus silent = co_await DeleteComments(context->txn, schema.id);
    CO_RETURN_IF_ERROR(silent);
    DeleteNamespaceEntry(context->txn, schema.database_id, schema.name);
    DeleteDescriptor(context->txn, schema.id);
    context->changes->changed = true;
    SqlStatus forgotten = co_await DropDefaultsOf(schema.id, context);
    CO_RETURN_IF_ERROR(forgotten);
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    if (!roles->stored().places.contains(schema.id)) continue;
    DeletePlace(context->txn, schema.id);
    SqlStatus noted = co_await ChangeRoles(RolesChange::kAddsToPlace, context);
    CO_RETURN_IF_ERROR(noted);
  }
  co_return SqlStatus();
}

// An element of CREATE SCHEMA. Lower ranks are made first, so that they can come in any order.
struct SchemaElement {
  const ast::Statement* statement = nullptr;
  int rank = 0;
  std::string_view schema = {};  // that it names
};

SchemaElement ElementOfSchema(const ast::Statement& s) {
  using Kind = ast::StatementKind;
  switch (s.kind) {
    case Kind::kCreateSequence:
      return {&s, 0, ast::As<ast::CreateSequenceStatement>(s).name.schema};
    case Kind::kCreateTable:
      return {&s, 1, ast::As<ast::CreateTableStatement>(s).name.schema};
    case Kind::kCreateView:
      return {&s, 2, ast::As<ast::CreateViewStatement>(s).name.schema};
    case Kind::kCreateIndex:
      return {&s, 3, ast::As<ast::CreateIndexStatement>(s).table.schema};
    case Kind::kCreateTableAs:
      return {&s, 2};
    default:
      return {&s, 0};
  }
}

SqlResult<std::vector<SchemaElement>> ElementsInOrder(const ast::CreateSchemaStatement& create,
                                                      const std::string& schema) {
  std::vector<SchemaElement> elements;
  for (const ast::StatementPtr& statement : create.elements) {
    const std::string_view named = elements.emplace_back(ElementOfSchema(*statement)).schema;
    if (named.empty() || named == schema) continue;
    return errors::Make(
        "42P15",
        fmt::format("CREATE specifies a schema ({}) different from the one being created ({})",
                    named, schema));
  }
  std::ranges::stable_sort(elements, {}, &SchemaElement::rank);
  return elements;
}

}  // namespace

Task<SqlResult<std::string>> CreateSchema(const ast::CreateSchemaStatement* create,
                                          SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  SchemaDescriptor schema;
  schema.name = create->name;
  schema.database_id = context->scope.database_id;
  DescriptorId owner = user;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (!create->authorization.empty()) {
    CO_ASSIGN_OR_RETURN(owner, FindRole(*roles, create->authorization, *context));
    CO_RETURN_IF_ERROR(CheckIsMember(*roles, context->scope, owner));
    if (schema.name.empty()) schema.name = roles->NameOf(owner);
  }
  CO_RETURN_IF_ERROR(CheckSchemaName(schema.name));
  CO_ASSIGN_OR_RETURN(const auto database, co_await Catalog::ReadDescriptor(
                                               context->txn, schema.database_id, /*lock=*/false));
  if (!database.has_value()) co_return errors::UndefinedDatabase(context->scope.database);
  CO_ASSIGN_OR_RETURN(const auto there, co_await LockSchema(schema.name, context));
  if (there.has_value()) {
    CO_RETURN_IF_ERROR(
        SkipOrFail(errors::DuplicateSchema(schema.name), create->if_not_exists, context));
    co_return std::string("CREATE SCHEMA");
  }
  // Nodes take the id of this one for granted.
  const bool main = schema.name == "public" && schema.database_id == kDefaultDatabaseId;
  if (main) {
    schema.id = kPublicSchemaId;
  } else {
    CO_ASSIGN_OR_RETURN(schema.id, co_await AllocateDescriptorIds(context->db, 1));
  }
  PutNamespaceEntry(context->txn, schema.database_id, schema.name,
                    {NamespaceEntry::Kind::kSchema, schema.id, 0});
  PutDescriptor(context->txn, schema);
  context->changes->changed = true;
  NoteObjects({{{ObjectKind::kSchema, schema.id}, schema.name}}, /*dropped=*/false, context);
  // The first public belongs to whoever owns the database.
  const std::optional<Acl> acl =
      roles->AclOfNew(owner, AllSchemasOf(schema.database_id), ObjectClass::kSchema);
  if (owner != kRootRoleId || schema.name == "public" || acl.has_value()) {
    PutPlace(context->txn, schema.id, {.database = schema.database_id, .owner = owner, .acl = acl});
    SqlStatus noted = co_await ChangeRoles(RolesChange::kAddsToPlace, context);
    CO_RETURN_IF_ERROR(noted);
  }
  CO_ASSIGN_OR_RETURN(const auto elements, ElementsInOrder(*create, schema.name));
  context->scope.user = owner;
  SearchPath path = std::exchange(context->scope.path, context->scope.path.WithFirst(schema.name));
  for (const SchemaElement& element : elements) {
    // What an earlier one has made is to be found.
    const ScopedView inside(context);
    SqlResult<std::string> made = co_await RunSchemaStatement(element.statement, context);
    CO_RETURN_IF_ERROR(made);
  }
  context->scope.path = std::move(path);
  context->scope.user = user;
  co_return std::string("CREATE SCHEMA");
}

namespace {

CatalogObject ObjectOfSchema(const SchemaDescriptor& schema, const Roles& roles) {
  return {{ObjectKind::kSchema, schema.id},
          schema.name,
          roles.PlaceOf(schema.id).owner,
          "schema " + schema.name};
}

Task<ResolvedObject> ResolveSchema(const ObjectCommand* command, const ObjectRef* ref,
                                   SchemaContext* context) {
  const std::string& name = ref->name.name;
  const bool system = name == "pg_catalog" || name == "pg_temp" || name == "information_schema";
  if (system && command->verb == ObjectCommand::Verb::kDrop) {
    CO_RETURN_IF_ERROR(co_await CheckActsAs(kRootRoleId, "schema " + name, context));
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("cannot drop schema {} because it is required by the database system", name));
  }
  CO_ASSIGN_OR_RETURN(const auto schema, co_await LockSchema(name, context));
  if (!schema.has_value()) co_return SkipMissing(errors::UndefinedSchema(name), *command, context);
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  co_return std::optional(ObjectOfSchema(*schema, *roles));
}

Task<SqlResult<CatalogObjects>> ListSchemas(ObjectKind, const CatalogSnapshot* catalog,
                                            SchemaContext* context) {
  CatalogObjects objects;
  for (const SchemaDescriptor& schema : catalog->schemas) {
    if (schema.database_id == context->scope.database_id)
      objects.push_back(ObjectOfSchema(schema, *catalog->roles));
  }
  co_return objects;
}

Task<SqlStatus> DropSchemas(const ObjectCommand* drop, CatalogObjects objects,
                            SchemaContext* context) {
  std::vector<SchemaDescriptor> schemas;
  std::vector<Relation> relations;
  std::vector<std::string> told;
  for (const CatalogObject& object : objects) {
    CO_ASSIGN_OR_RETURN(const auto schema, co_await LockSchema(object.name, context));
    if (!schema.has_value()) co_return errors::UndefinedSchema(object.name);
    CO_ASSIGN_OR_RETURN(std::vector<Relation> inside, co_await RelationsIn(schema->id, context));
    if (!inside.empty() && drop->behavior != ast::DropBehavior::kCascade) {
      CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(schema->id, context));
      std::ranges::sort(inside, {}, [](const Relation& relation) { return IdOf(relation); });
      std::string detail;
      for (const Relation& relation : inside) {
        detail += fmt::format("{}{} {}{} depends on schema {}", detail.empty() ? "" : "\n",
                              KindOf(relation), prefix, ShownName(relation), object.name);
      }
      co_return errors::Make(
          sqlstate::kDependentObjectsStillExist,
          fmt::format("cannot drop schema {} because other objects depend on it", object.name))
          .WithDetail(std::move(detail))
          .WithHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    std::ranges::move(Told(inside, object.name, context->scope), std::back_inserter(told));
    std::ranges::move(inside, std::back_inserter(relations));
    schemas.push_back(*schema);
  }
  CO_RETURN_IF_ERROR(co_await Remove(schemas, std::move(relations), std::move(told), context));
  // Definitions in other schemas may have regnamespace literals.
  for (const SchemaDescriptor& schema : schemas) {
    CO_RETURN_IF_ERROR(co_await ReleaseExtensionsIn(schema.id, drop, context));
    CO_RETURN_IF_ERROR(co_await DropUsersOf(schema.id, 0, "schema " + schema.name,
                                            schemas.size() == 1, drop->behavior, context));
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> DropSchemasOf(DescriptorId database, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await Catalog::ReadEntries(context->txn, database));
  std::vector<SchemaDescriptor> schemas;
  std::vector<Relation> relations;
  for (const NamespaceEntry& entry : entries) {
    if (IsTemporary(entry.id)) continue;  // see LockSchema
    if (entry.kind != NamespaceEntry::Kind::kSchema) {
      CO_ASSIGN_OR_RETURN(relations.emplace_back(), co_await LockRelation(entry.id, context));
      continue;
    }
    CO_ASSIGN_OR_RETURN(const auto read,
                        co_await Catalog::ReadDescriptor(context->txn, entry.id, /*lock=*/true));
    if (!read.has_value() || !std::holds_alternative<SchemaDescriptor>(*read)) {
      co_return errors::DataCorrupted(
          fmt::format("schema {} of the catalog cannot be read", entry.id));
    }
    schemas.push_back(std::get<SchemaDescriptor>(*read));
    CO_ASSIGN_OR_RETURN(std::vector<Relation> inside, co_await RelationsIn(entry.id, context));
    std::ranges::move(inside, std::back_inserter(relations));
  }
  co_return co_await Remove(std::move(schemas), std::move(relations), {}, context);
}

namespace {

Task<SqlStatus> RenameSchema(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto schema, co_await LockSchema(object.name, context));
  // As in PostgreSQL, pg_temp is only an alias for the session's schema.
  if (!schema.has_value() || IsTemporary(schema->id))
    co_return errors::UndefinedSchema(object.name);
  CO_RETURN_IF_ERROR(CheckSchemaName(name));
  CO_ASSIGN_OR_RETURN(const auto taken, co_await LockSchema(name, context));
  if (taken.has_value()) co_return errors::DuplicateSchema(name);
  if (schema->id == kPublicSchemaId) co_return Unsupported("renaming the schema public");
  // A new version of each relation tells nodes that know it by the schema's old name.
  CO_ASSIGN_OR_RETURN(std::vector<Relation> relations, co_await RelationsIn(schema->id, context));
  for (Relation& relation : relations) PutChanged(std::move(relation), context);
  DeleteNamespaceEntry(context->txn, schema->database_id, schema->name);
  schema->name = name;
  PutNamespaceEntry(context->txn, schema->database_id, schema->name,
                    {NamespaceEntry::Kind::kSchema, schema->id, 0});
  PutDescriptor(context->txn, *schema);
  context->changes->changed = true;
  co_return SqlStatus();
}

// Puts the names of a relation, and of what goes with it, into another schema.
class Mover {
 public:
  Mover(DescriptorId to, SchemaContext* context) : to_(to), context_(*context) {}

  Task<SqlStatus> Move(Relation relation) {
    const DescriptorId id = IdOf(relation);
    if (const TablePtr table = AsTable(relation)) {
      TableDescriptor moved = *table;
      moved.schema_id = to_;
      SqlStatus renamed =
          co_await MoveName(table->schema_id, table->name, {NamespaceEntry::Kind::kTable, id, 0});
      CO_RETURN_IF_ERROR(renamed);
      for (const IndexDescriptor& index : table->indexes) {
        if (!table->IsNamed(index)) continue;
        renamed = co_await MoveName(table->schema_id, index.name,
                                    {NamespaceEntry::Kind::kIndex, id, index.oid});
        CO_RETURN_IF_ERROR(renamed);
      }
      PutTable(std::move(moved), &context_);
      co_return co_await MoveOwned(id);
    }
    if (const SequencePtr sequence = AsSequence(relation)) {
      SequenceDescriptor moved = *sequence;
      moved.schema_id = to_;
      PutSequence(std::move(moved), &context_);
      co_return co_await MoveName(sequence->schema_id, sequence->name,
                                  {NamespaceEntry::Kind::kSequence, id, 0});
    }
    std::visit(
        [this]<typename T>(const std::shared_ptr<const T>& before) {
          T moved = *before;
          moved.schema_id = to_;
          PutChanged(std::make_shared<const T>(std::move(moved)), &context_);
        },
        relation);
    co_return co_await MoveName(SchemaOf(relation), NameOf(relation), NamespaceEntryOf(relation));
  }

 private:
  Task<SqlStatus> MoveName(DescriptorId from, std::string name, NamespaceEntry entry) {
    SqlStatus free = co_await CheckNameIsFree(to_, name, &context_);
    CO_RETURN_IF_ERROR(free);
    DeleteNamespaceEntry(context_.txn, from, name);
    PutNamespaceEntry(context_.txn, to_, name, entry);
    co_return SqlStatus();
  }

  // Sequences go with the columns that own them.
  Task<SqlStatus> MoveOwned(DescriptorId table) {
    CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context_.txn, table));
    for (const DependencyEntry& entry : entries) {
      const bool owned = entry.kind == DependencyKind::kOwnedSequence ||
                         entry.kind == DependencyKind::kIdentitySequence;
      if (!owned) continue;
      CO_ASSIGN_OR_RETURN(Relation sequence, co_await LockRelation(entry.dependent, &context_));
      SqlStatus moved = co_await Move(std::move(sequence));
      CO_RETURN_IF_ERROR(moved);
    }
    co_return SqlStatus();
  }

  const DescriptorId to_;
  SchemaContext& context_;
};

}  // namespace

ObjectOperations SchemaOperations() {
  return {.noun = "schema",
          .resolve = ResolveSchema,
          .drop = DropSchemas,
          .rename = RenameSchema,
          .set_owner = SetContainerOwner,
          .list = ListSchemas,
          .comment = CommentedObject::Part::kWhole};
}

Task<SqlStatus> MoveRelation(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(object.address.id, context));
  const SequencePtr sequence = AsSequence(relation);
  if (sequence != nullptr && sequence->owner_table != 0) {
    co_return errors::FeatureNotSupported("cannot move an owned sequence into another schema");
  }
  CO_ASSIGN_OR_RETURN(const auto schema, co_await LockSchema(name, context));
  if (!schema.has_value()) co_return errors::UndefinedSchema(name);
  SqlStatus allowed =
      co_await CheckPlace(schema->id, "schema " + schema->name, privilege::kCreate, context);
  CO_RETURN_IF_ERROR(allowed);
  if (schema->id == object.schema) co_return SqlStatus();
  Mover mover(schema->id, context);
  co_return co_await mover.Move(relation);
}

}  // namespace steno::sql
