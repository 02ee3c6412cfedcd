// The operations of what has a name in a schema's namespace of relations: tables, views, sequences,
// types, collations and indexes; and of columns and constraints.
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/partitions.h"
#include "sql/types/errors.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

bool IsTypeKind(ObjectKind kind) {
  return kind == ObjectKind::kType || kind == ObjectKind::kDomain;
}

ObjectKind ObjectKindOf(const Relation& relation) {
  if (const TablePtr table = AsTable(relation)) {
    return table->is_materialized_view() ? ObjectKind::kMaterializedView : ObjectKind::kTable;
  }
  if (const TypePtr type = AsType(relation)) {
    return type->is_domain() ? ObjectKind::kDomain : ObjectKind::kType;
  }
  if (AsCollation(relation) != nullptr) return ObjectKind::kCollation;
  return AsView(relation) != nullptr ? ObjectKind::kView : ObjectKind::kSequence;
}

std::string WithArticle(ObjectKind kind) {
  return fmt::format("{} {}", kind == ObjectKind::kIndex ? "an" : "a", OperationsOf(kind).noun);
}

SqlError MissingRelation(const ObjectCommand& command, const ObjectRef& ref) {
  const std::string name = Dotted(ref.name);
  if (IsTypeKind(ref.kind)) return errors::UndefinedType(name);
  if (ref.kind == ObjectKind::kCollation) {
    if (command.if_exists) return errors::UndefinedObject("collation", name);
    return errors::Make(sqlstate::kUndefinedObject,
                        fmt::format("collation \"{}\" for encoding \"UTF8\" does not exist", name));
  }
  if (command.verb != ObjectCommand::Verb::kDrop) return errors::UndefinedTable(name);
  return errors::Make(
      ref.kind == ObjectKind::kIndex ? sqlstate::kUndefinedObject : sqlstate::kUndefinedTable,
      fmt::format("{} \"{}\" does not exist", OperationsOf(ref.kind).noun, name));
}

// 42809 unless the statement's keyword fits the kind that it has found. DROP is the strictest.
SqlStatus CheckKeyword(ObjectCommand::Verb verb, const ObjectRef& ref, ObjectKind found) {
  using enum ObjectKind;
  if (found == ref.kind || (ref.kind == kType && found == kDomain)) return {};
  SqlError wrong = errors::WrongObjectType(ref.name.name, WithArticle(ref.kind));
  if (verb == ObjectCommand::Verb::kDrop) {
    if (ref.kind == kDomain && found == kType) {
      return errors::WrongObjectType(ref.name.name, "a domain");
    }
    return std::move(wrong).WithHint(fmt::format(
        "Use DROP {} to remove {}.", absl::AsciiStrToUpper(std::string(OperationsOf(found).noun)),
        WithArticle(found)));
  }
  if (verb == ObjectCommand::Verb::kSetSchema) {
    return found == kIndex ? errors::WrongObjectType(ref.name.name, "a table") : SqlStatus();
  }
  if (IsTypeKind(ref.kind)) {
    return IsTypeKind(found) ? SqlStatus() : errors::UndefinedType(Dotted(ref.name));
  }
  if (verb == ObjectCommand::Verb::kRename && (ref.kind == kTable || ref.kind == kIndex)) {
    return IsTypeKind(found) ? errors::UndefinedTable(ref.name.name) : SqlStatus();
  }
  if (ref.kind == kTable && found == kMaterializedView) return {};
  return wrong;
}

Task<ResolvedObject> ResolveRelation(const ObjectCommand* command, const ObjectRef* ref,
                                     SchemaContext* context) {
  ast::QualifiedName key = ref->name;
  NameKind kind = IsTypeKind(ref->kind) ? NameKind::kType : NameKind::kRelation;
  if (ref->kind == ObjectKind::kCollation) {
    kind = NameKind::kCollation;
    key.name = CollationKey(key.name);
  }
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindStored(kind, key, context));
  if (!found.has_value()) co_return SkipMissing(MissingRelation(*command, *ref), *command, context);
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(found->entry.id, context));
  CatalogObject object = ObjectOf(relation);
  if (found->entry.kind == NamespaceEntry::Kind::kIndex) {
    const IndexDescriptor* const index = AsTable(relation)->FindIndex(std::string_view(key.name));
    if (index == nullptr) {
      co_return errors::DataCorrupted("index \"" + key.name + "\" is not in its table");
    }
    object.address = {ObjectKind::kIndex, IdOf(relation), index->oid};
    object.name = key.name;
    object.owned_as = "index " + key.name;
  }
  CO_RETURN_IF_ERROR(CheckKeyword(command->verb, *ref, object.address.kind));
  if (const TypePtr domain = AsType(relation); domain != nullptr && !ref->part.empty()) {
    const auto check = std::ranges::find(domain->checks, ref->part, &TypeDescriptor::Check::name);
    if (check == domain->checks.end()) {
      co_return errors::Make(
          sqlstate::kUndefinedObject,
          fmt::format("constraint \"{}\" for domain {} does not exist", ref->part, domain->name));
    }
    object = PartOf(relation, ObjectKind::kConstraint, check->oid, ref->part);
  }
  co_return std::optional(std::move(object));
}

// 2BP01 for a multirange type whose range type is not among `dropped`.
Task<SqlStatus> CheckDropsRangeOf(const CatalogObject* object, const CatalogObjects* dropped,
                                  SchemaContext* context) {
  const DescriptorId id = object->address.id;
  const auto is_range = [id](const CatalogObject& other) {
    return other.address.id == RangePartnerOf(id);
  };
  if (!IsMultirange(TypeId{id}) || std::ranges::any_of(*dropped, is_range)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Relation range, co_await LockRelation(RangePartnerOf(id), context));
  co_return errors::Make(
      sqlstate::kDependentObjectsStillExist,
      fmt::format("cannot drop type {} because type {} requires it", object->name, NameOf(range)))
      .WithHint(fmt::format("You can drop type {} instead.", NameOf(range)));
}

Task<SqlStatus> DropRelations(const ObjectCommand* command, CatalogObjects objects,
                              SchemaContext* context) {
  std::vector<Relation> relations;
  for (const CatalogObject& object : objects) {
    CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(object.address.id, context));
    if (const TablePtr table = AsTable(relation)) {
      CO_RETURN_IF_ERROR(CheckNotInUse(*table, "DROP TABLE", *context));
    }
    CO_RETURN_IF_ERROR(co_await CheckDropsRangeOf(&object, &objects, context));
    relations.push_back(std::move(relation));
  }
  std::string what;
  if (relations.size() == 1) {
    CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(objects[0].schema, context));
    what = fmt::format("{} {}{}", KindOf(relations[0]), prefix, ShownName(relations[0]));
  }
  co_return co_await DropWithDependents(std::move(relations), what, command->behavior, context);
}

Task<SqlResult<CatalogObjects>> ListRelations(ObjectKind kind, const CatalogSnapshot* catalog,
                                              SchemaContext* context) {
  CatalogObjects objects;
  const auto add = [&](const auto& relations) {
    for (const auto& one : relations) {
      if (one->database_id == context->scope.database_id && ObjectKindOf(Relation(one)) == kind) {
        objects.push_back(ObjectOf(one));
      }
    }
  };
  add(catalog->tables);
  add(catalog->views);
  add(catalog->sequences);
  add(catalog->types);
  add(catalog->collations);
  co_return objects;
}

// 2BP01 if a constraint or the index of a partitioned table needs the index.
SqlStatus CheckIndexIsFree(const IndexDescriptor& index, const TableDescriptor& table) {
  if (index.inherited_from != 0) {
    return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("cannot drop index {} because the index of its partitioned table requires it",
                    index.name));
  }
  const auto constraint =
      std::ranges::find(table.constraints, index.id, &ConstraintDescriptor::index_id);
  if (constraint == table.constraints.end()) return {};
  return errors::Make(
             sqlstate::kDependentObjectsStillExist,
             fmt::format("cannot drop index {} because constraint {} on table {} requires it",
                         index.name, constraint->name, table.name))
      .WithHint(fmt::format("You can drop constraint {} on table {} instead.", constraint->name,
                            table.name));
}

Task<SqlStatus> DropIndexes(const ObjectCommand* command, CatalogObjects objects,
                            SchemaContext* context) {
  for (const CatalogObject& object : objects) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(object.address.id, context));
    const IndexDescriptor* const index = table.FindIndex(std::string_view(object.name));
    if (index == nullptr) continue;  // it went with the index of its partitioned table
    CO_RETURN_IF_ERROR(CheckIndexIsFree(*index, table));
    // Definitions with a regclass constant may be parts of this table.
    CO_RETURN_IF_ERROR(co_await DropUsersOf(table.id, index->oid, "index " + object.name,
                                            objects.size() == 1, command->behavior, context));
    CO_ASSIGN_OR_RETURN(table, co_await LockTable(object.address.id, context));
    if (table.FindIndex(std::string_view(object.name)) == nullptr) continue;
    CO_RETURN_IF_ERROR(co_await DropIndex(object.name, command->behavior, &table, context));
    PutTable(std::move(table), context);
    CO_RETURN_IF_ERROR(co_await SyncPartitions(object.address.id, context));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RenameIndexObject(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(object.address.id, context));
  const uint32_t index = table.FindIndex(std::string_view(object.name))->id;
  CO_RETURN_IF_ERROR(co_await RenameIndex(index, std::move(name), &table, context));
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

Task<ResolvedObject> ResolveTablePart(const ObjectCommand*, const ObjectRef* ref,
                                      SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockUnchecked(ref->name, context));
  if (!relation.has_value()) co_return errors::UndefinedTable(Dotted(ref->name));
  const TablePtr table = AsTable(*relation);
  if (ref->kind == ObjectKind::kColumn && (table != nullptr || AsView(*relation) != nullptr)) {
    const uint32_t number = ColumnNumberOf(*relation, ref->part);
    if (number == 0) co_return errors::UndefinedColumnOfRelation(ref->part, NameOf(*relation));
    co_return std::optional(PartOf(*relation, ref->kind, number, ref->part));
  }
  if (table == nullptr) co_return errors::WrongObjectType(ref->name.name, "a table");
  const auto found = std::ranges::find(table->constraints, ref->part, &ConstraintDescriptor::name);
  if (found == table->constraints.end()) {
    co_return errors::Make(
        sqlstate::kUndefinedObject,
        fmt::format("constraint \"{}\" for table \"{}\" does not exist", ref->part, table->name));
  }
  co_return std::optional(PartOf(*relation, ref->kind, found->oid, ref->part));
}

}  // namespace

CatalogObject ObjectOf(const Relation& relation) {
  const std::string name = PlainNameOf(relation);
  return {.address = {ObjectKindOf(relation), IdOf(relation)},
          .name = name,
          .owner = OwnerOf(relation),
          .owned_as = fmt::format("{} {}", KindOf(relation), name),
          .schema = SchemaOf(relation)};
}

CatalogObject PartOf(const Relation& relation, ObjectKind kind, uint32_t part, std::string name) {
  return {.address = {kind, IdOf(relation), part},
          .name = std::move(name),
          .owner = OwnerOf(relation),
          .owned_as = ObjectOf(relation).owned_as};
}

ObjectOperations RelationOperations(std::string_view noun) {
  return {.noun = noun,
          .resolve = ResolveRelation,
          .drop = DropRelations,
          .rename = RenameRelation,
          .set_schema = MoveRelation,
          .set_owner = SetRelationOwner,
          .list = ListRelations,
          .comment = CommentedObject::Part::kWhole};
}

ObjectOperations IndexOperations() {
  return {.noun = "index",
          .resolve = ResolveRelation,
          .drop = DropIndexes,
          .rename = RenameIndexObject,
          .comment = CommentedObject::Part::kIndex};
}

ObjectOperations ColumnOperations() {
  return {.noun = "column", .resolve = ResolveTablePart, .comment = CommentedObject::Part::kColumn};
}

ObjectOperations ConstraintOperations() {
  return {.noun = "constraint",
          .resolve = ResolveTablePart,
          .comment = CommentedObject::Part::kConstraint};
}

Task<SqlStatus> DropIndex(std::string name, ast::DropBehavior behavior, TableDescriptor* table,
                          SchemaContext* context) {
  const IndexDescriptor index = *table->FindIndex(std::string_view(name));
  const auto is_it = [&](const IndexDescriptor& other) { return other.id == index.id; };
  PutComment(context->txn, {table->id, CommentedObject::Part::kIndex, index.oid}, std::nullopt);
  const TableDescriptor before = *table;
  TableDescriptor without = *table;
  std::erase_if(without.indexes, is_it);
  SqlStatus left = co_await DropReferencesWithoutIndex(&without, table, "index " + name,
                                                       "index " + name, behavior, context);
  CO_RETURN_IF_ERROR(left);
  std::erase_if(table->indexes, is_it);
  SqlStatus kept = co_await KeepReferenceIndexes(&before, table, context);
  CO_RETURN_IF_ERROR(kept);
  context->changes->DropIndex(table->key_id(), index.id);
  DropUnusedComputed(table);
  DeleteNamespaceEntry(context->txn, table->schema_id, name);
  co_return SqlStatus();
}

}  // namespace steno::sql
