// DROP of tables, sequences, views, types and indexes.
#include <fmt/format.h>

#include <algorithm>

#include "sql/parser/parser.h"
#include "sql/schema/foreign_key.h"
#include "sql/schema/partitions.h"
#include "sql/schema/privileges.h"
#include "sql/schema/routines.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError Missing(std::string_view kind, const std::string& name) {
  const bool table = kind != "type" && kind != "index";
  return errors::Make(table ? sqlstate::kUndefinedTable : sqlstate::kUndefinedObject,
                      fmt::format("{} \"{}\" does not exist", kind, name));
}

std::string HintFor(std::string_view kind) {
  std::string upper;
  for (const char c : kind) upper += c == ' ' ? c : static_cast<char>(c - 'a' + 'A');
  return fmt::format("Use DROP {} to remove {} {}.", upper, kind == "index" ? "an" : "a", kind);
}

std::string_view KindOf(ast::ObjectType object) {
  switch (object) {
    case ast::ObjectType::kSequence:
      return "sequence";
    case ast::ObjectType::kView:
      return "view";
    case ast::ObjectType::kMaterializedView:
      return "materialized view";
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain:
      return "type";
    default:
      return "table";
  }
}

// A name in a schema that does not exist is missing too.
Task<SqlResult<std::optional<FoundEntry>>> Find(const ast::DropStatement* drop,
                                                ast::QualifiedName name, std::string_view kind,
                                                SchemaContext* context) {
  auto found = co_await FindRelation(name, context);
  if (!found.has_value() && drop->if_exists &&
      found.error().sqlstate == sqlstate::kInvalidSchemaName) {
    CO_RETURN_IF_ERROR(SkipOrFail(found.error(), true, context));
    co_return std::optional<FoundEntry>();
  }
  CO_RETURN_IF_ERROR(found);
  if (!found->has_value()) {
    CO_RETURN_IF_ERROR(SkipOrFail(Missing(kind, Dotted(name)), drop->if_exists, context));
  }
  co_return found;
}

}  // namespace

Task<SqlResult<std::string>> DropRelations(const ast::DropStatement* drop, SchemaContext* context) {
  const std::string_view kind = KindOf(drop->object);
  std::vector<Relation> relations;
  for (const ast::QualifiedName& name : drop->names) {
    CO_ASSIGN_OR_RETURN(const auto found, co_await Find(drop, name, kind, context));
    if (!found.has_value()) continue;
    const bool index = found->entry.kind == NamespaceEntry::Kind::kIndex;
    CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(found->entry.id, context));
    const std::string_view actual = index ? "index" : KindOf(relation);
    if (actual != kind) {
      SqlError wrong = errors::WrongObjectType(name.name, fmt::format("a {}", kind));
      wrong.hint = HintFor(actual);
      co_return wrong;
    }
    if (drop->object == ast::ObjectType::kDomain && !AsType(relation)->is_domain()) {
      co_return errors::WrongObjectType(name.name, "a domain");
    }
    SqlStatus allowed = co_await CheckMayDrop(relation, context);
    CO_RETURN_IF_ERROR(allowed);
    if (const TablePtr table = AsTable(relation)) {
      CO_RETURN_IF_ERROR(CheckNotInUse(*table, "DROP TABLE", *context));
    }
    relations.push_back(std::move(relation));
  }
  if (!relations.empty()) {
    std::string what;
    if (relations.size() == 1) {
      CO_ASSIGN_OR_RETURN(const std::string prefix,
                          co_await PrefixOf(SchemaOf(relations[0]), context));
      what = fmt::format("{} {}{}", kind, prefix, QuoteIdentifier(NameOf(relations[0])));
    }
    SqlStatus dropped =
        co_await DropWithDependents(std::move(relations), what, drop->behavior, context);
    CO_RETURN_IF_ERROR(dropped);
  }
  co_return SchemaStatementTag(*drop);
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
  context->changes->DropIndex(table->id, index.id);
  DropUnusedComputed(table);
  DeleteNamespaceEntry(context->txn, table->schema_id, name);
  co_return SqlStatus();
}

Task<SqlResult<std::string>> DropIndexes(const ast::DropStatement* drop, SchemaContext* context) {
  for (const ast::QualifiedName& name : drop->names) {
    CO_ASSIGN_OR_RETURN(const auto found, co_await Find(drop, name, "index", context));
    if (!found.has_value()) continue;
    if (found->entry.kind != NamespaceEntry::Kind::kIndex) {
      SqlError wrong = errors::WrongObjectType(name.name, "an index");
      CO_ASSIGN_OR_RETURN(const Relation other, co_await LockRelation(found->entry.id, context));
      wrong.hint = HintFor(KindOf(other));
      co_return wrong;
    }
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(found->entry.id, context));
    SqlStatus allowed = co_await CheckOwns(std::make_shared<const TableDescriptor>(table),
                                           "index " + name.name, context);
    CO_RETURN_IF_ERROR(allowed);
    const IndexDescriptor* index = table.FindIndex(std::string_view(name.name));
    if (index == nullptr) {
      co_return errors::DataCorrupted("index \"" + name.name + "\" is not in its table");
    }
    if (index->inherited_from != 0) {
      co_return errors::Make(
          sqlstate::kDependentObjectsStillExist,
          fmt::format("cannot drop index {} because the index of its partitioned table requires it",
                      name.name));
    }
    for (const ConstraintDescriptor& constraint : table.constraints) {
      if (constraint.index_id != index->id) continue;
      co_return errors::Make(
          sqlstate::kDependentObjectsStillExist,
          fmt::format("cannot drop index {} because constraint {} on table {} requires it",
                      name.name, constraint.name, table.name))
          .WithHint(fmt::format("You can drop constraint {} on table {} instead.", constraint.name,
                                table.name));
    }
    SqlStatus dropped = co_await DropIndex(name.name, drop->behavior, &table, context);
    CO_RETURN_IF_ERROR(dropped);
    PutTable(std::move(table), context);
    dropped = co_await SyncPartitions(found->entry.id, context);
    CO_RETURN_IF_ERROR(dropped);
  }
  co_return std::string("DROP INDEX");
}

}  // namespace steno::sql
