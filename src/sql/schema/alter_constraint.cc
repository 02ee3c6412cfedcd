// ALTER TABLE ADD CONSTRAINT and DROP CONSTRAINT.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/split_points.h"
#include "sql/schema/table/table_options.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Gives the index its name and OIDs, the constraint with it, and their place in the namespace.
Task<SqlResult<ConstraintDescriptor>> NameKey(ConstraintDescriptor made, std::string name,
                                              ast::Names column_names, const TableDescriptor* table,
                                              IndexDescriptor* index, SchemaContext* context) {
  const std::string columns = fmt::format("{}", fmt::join(column_names, "_"));
  const std::vector<std::string> none;
  if (name.empty()) {
    NameParts parts = {table->name, columns, "key"};
    if (made.kind == ConstraintDescriptor::Kind::kPrimaryKey) parts = {table->name, "", "pkey"};
    CO_ASSIGN_OR_RETURN(index->name,
                        co_await UnusedName(std::move(parts), table->schema_id, &none, context));
  } else {
    index->name = std::move(name);
    auto taken =
        co_await Catalog::FindEntry(context->txn, table->schema_id, index->name, /*lock=*/true);
    CO_RETURN_IF_ERROR(taken);
    if (taken->has_value()) co_return errors::DuplicateTable(index->name);
  }
  CO_ASSIGN_OR_RETURN(index->oid, co_await AllocateDescriptorIds(context->db, 2));
  made.oid = index->oid + 1;
  index->id = index->oid;
  made.name = index->name;
  made.index_id = index->id;
  PutNamespaceEntry(context->txn, table->schema_id, index->name,
                    {NamespaceEntry::Kind::kIndex, table->id, index->oid});
  co_return made;
}

// The hidden key goes, and with it every entry that refers to rows by it.
void ReplaceHiddenKey(IndexDescriptor index, TableDescriptor* table) {
  table->columns.erase(table->columns.begin() +
                       table->OrdinalOf(table->primary().columns[0].column_id));
  table->indexes[0] = std::move(index);
}

}  // namespace

namespace {

// The index that a key is to be made of (USING INDEX). 42704, 42809, 55000.
SqlResult<const IndexDescriptor*> IndexForKey(const std::string& name,
                                              const TableDescriptor& table) {
  const IndexDescriptor* index = table.FindIndex(std::string_view(name));
  if (index == nullptr || !table.IsNamed(*index)) {
    return errors::Make(sqlstate::kUndefinedObject,
                        fmt::format("index \"{}\" does not exist", name));
  }
  for (const ConstraintDescriptor& constraint : table.constraints) {
    if (constraint.index_id != index->id) continue;
    return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                        fmt::format("index \"{}\" is already associated with a constraint", name));
  }
  const auto refuse = [&](std::string_view why) {
    return errors::Make(sqlstate::kWrongObjectType, fmt::format("\"{}\" {}", name, why))
        .WithDetail("Cannot create a primary key or unique constraint using such an index.");
  };
  if (!index->unique) return refuse("is not a unique index");
  for (const IndexColumn& part : index->columns) {
    if (!table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))].hidden) continue;
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("index \"{}\" contains expressions", name))
        .WithDetail("Cannot create a primary key or unique constraint using such an index.");
  }
  const bool descending =
      std::ranges::any_of(index->columns, [](const IndexColumn& c) { return c.descending; });
  if (descending) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("index \"{}\" column number 1 does not have default sorting "
                                    "behavior",
                                    name))
        .WithDetail("Cannot create a primary key or unique constraint using such an index.");
  }
  return index;
}

// UNIQUE USING INDEX: the index becomes the constraint's, and takes its name.
Task<SqlStatus> AdoptIndex(const ast::Constraint* constraint, IndexDescriptor adopted,
                           TableDescriptor* table, SchemaContext* context) {
  // No row is checked here, so the index has to cover all of them.
  if (adopted.state != ElementState::kPublic) {
    co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                           fmt::format("index \"{}\" is not valid", adopted.name));
  }
  if (adopted.partial()) {
    co_return errors::Make(sqlstate::kWrongObjectType,
                           fmt::format("\"{}\" is a partial index", adopted.name))
        .WithDetail("Cannot create a primary key or unique constraint using such an index.");
  }
  ConstraintDescriptor made;
  made.kind = ConstraintDescriptor::Kind::kUnique;
  made.name = constraint->name.empty() ? adopted.name : constraint->name;
  made.index_id = adopted.id;
  for (const IndexColumn& column : adopted.columns) made.column_ids.push_back(column.column_id);
  if (made.name != adopted.name) {
    context->notice("NOTICE",
                    errors::Make("00000", fmt::format("ALTER TABLE / ADD CONSTRAINT USING INDEX "
                                                      "will rename index \"{}\" to \"{}\"",
                                                      adopted.name, made.name)));
    SqlStatus renamed = co_await RenameIndex(adopted.id, made.name, table, context);
    CO_RETURN_IF_ERROR(renamed);
  }
  CO_ASSIGN_OR_RETURN(made.oid, co_await AllocateDescriptorIds(context->db, 1));
  table->constraints.push_back(std::move(made));
  co_return SqlStatus();
}

// PRIMARY KEY USING INDEX: rows are kept by their key, so the index goes and the rows are written
// anew. Gives its columns.
ast::Names TakeIndex(const IndexDescriptor& index, TableDescriptor* table, SchemaContext* context) {
  ast::Names columns;
  for (const IndexColumn& column : index.columns) {
    columns.push_back(table->columns[static_cast<size_t>(table->OrdinalOf(column.column_id))].name);
  }
  const uint32_t id = index.id;
  DeleteNamespaceEntry(context->txn, table->schema_id, index.name);
  context->changes->DropIndex(table->key_id(), id);
  std::erase_if(table->indexes, [&](const IndexDescriptor& other) { return other.id == id; });
  return columns;
}

}  // namespace

// Each index gets a new id, the primary one too; what is new about their columns is in *table.
Task<SqlStatus> RewriteTable(const TableDescriptor* before, TableDescriptor* table,
                             std::function<SqlStatus(Row*)> map, SchemaContext* context,
                             bool calls) {
  const TableWork* const work = WorkOfOpenTable(before->id, *context);
  // The last phase starts from the stored rows, and would undo another rewrite.
  if (work != nullptr && before != &work->stored)
    co_return errors::Internal("a table is rewritten before its descriptor is complete");
  const auto count = static_cast<uint32_t>(table->indexes.size());
  CO_ASSIGN_OR_RETURN(DescriptorId next, co_await AllocateDescriptorIds(context->db, count));
  std::vector<uint32_t> ids;
  const kv::Span descriptor{kv::keys::Descriptor(before->id), kv::keys::Descriptor(before->id + 1)};
  const bool was_private =
      context->changes->private_indexes.contains({before->id, before->primary().id});
  // Change streams decode the old rows with the committed descriptor. If that is not the one that
  // this transaction wrote them with, the streams have to send the whole table again.
  if (context->txn->HasBufferedWriteIn(
          kv::keys::IndexSpan(before->key_id(), before->primary().id)) &&
      (work != nullptr ? work->follows_other_ddl : context->txn->HasBufferedWriteIn(descriptor))) {
    table->truncations += kTruncationsOfRewrite;
  }
  for (const IndexDescriptor& index : before->indexes) {
    // Whoever has removed another index has dropped its entries.
    if (index.primary || table->FindIndex(index.id) != nullptr)
      context->changes->DropIndex(before->key_id(), index.id);
  }
  // The new rows hold all their columns. `before` still reads the old ones.
  for (ColumnDescriptor& column : table->columns) column.missing_value.clear();
  for (IndexDescriptor& index : table->indexes) {
    for (ConstraintDescriptor& constraint : table->constraints) {
      if (constraint.index_id == index.id) constraint.index_id = next;
    }
    index.id = next++;
    ids.push_back(index.id);
    context->changes->AddIndex(table->key_id(), index.id);
    // Rows that later statements wrote in bulk would look like rewritten ones to change streams.
    if (!was_private) context->changes->private_indexes.erase({table->id, index.id});
  }
  SqlStatus kept = co_await KeepSplitPoints(before, table, context);
  CO_RETURN_IF_ERROR(kept);
  const SqlStatus filled =
      co_await FillIndexes(before, table, std::move(ids), std::move(map), context, calls);
  if (!filled.has_value() || was_private || IsTemporary(table->id)) co_return filled;
  // The rewritten rows have the read timestamp, and would be streamed as changes of a commit at
  // that time. Closing the descriptor makes the commit later.
  const kv::Timestamp now = context->db->Now();
  const auto closed = co_await context->db->Changes(descriptor, now.Prev(), now);
  co_return closed.has_value() ? SqlStatus() : FromKvError(closed.error());
}

Task<SqlStatus> AddKeyConstraint(const ast::Constraint* constraint, ast::Names columns,
                                 TableDescriptor* table, SchemaContext* context) {
  const bool primary = constraint->type == ast::Constraint::Type::kPrimaryKey;
  if (primary && HasPrimaryKey(*table)) {
    co_return errors::Make(
        sqlstate::kInvalidTableDefinition,
        fmt::format("multiple primary keys for table \"{}\" are not allowed", table->name));
  }
  CO_RETURN_IF_ERROR(CheckIndexOptions(constraint->storage));
  CO_RETURN_IF_ERROR(
      co_await CheckTablespaceOfIndex(constraint->tablespace, table->tablespace, context));
  std::string name = constraint->name;
  bool nulls_not_distinct = constraint->nulls_not_distinct;
  std::vector<uint32_t> included;
  DescriptorId inherited_from = 0;
  bool is_identity = false;
  if (!constraint->using_index.empty()) {
    CO_ASSIGN_OR_RETURN(const IndexDescriptor* given, IndexForKey(constraint->using_index, *table));
    const ast::ConstraintAttributes& attributes = constraint->attributes;
    const bool defers = attributes.deferrable || attributes.initially_deferred;
    if (!primary && !defers) co_return co_await AdoptIndex(constraint, *given, table, context);
    inherited_from = given->inherited_from;
    if (inherited_from != 0 && (defers || given->partial())) {
      co_return Unsupported("a key that differs from the attached index that it replaces");
    }
    nulls_not_distinct = !primary && given->nulls_not_distinct;
    if (name.empty()) name = given->name;
    included = given->included;
    is_identity = given->oid == table->identity_index;
    columns = TakeIndex(*given, table, context);
    DropUnusedComputed(table);
    if (defers) {
      // No foreign key can refer to a deferrable key.
      const std::string what = "index " + constraint->using_index;
      CO_RETURN_IF_ERROR(co_await DropReferencesWithoutIndex(
          table, table, what, what, ast::DropBehavior::kRestrict, context));
    }
  }
  CO_ASSIGN_OR_RETURN(IndexDescriptor index, IndexOver(*table, columns, primary));
  index.included = std::move(included);
  index.inherited_from = inherited_from;
  CO_RETURN_IF_ERROR(Include(constraint->include, *table, &index));
  ConstraintDescriptor made = KeyConstraintOf(*constraint, &index);
  index.nulls_not_distinct = nulls_not_distinct;
  KeepIndexOptions(constraint->storage, context->format, &index);
  CO_ASSIGN_OR_RETURN(
      made, co_await NameKey(std::move(made), std::move(name), columns, table, &index, context));
  for (const uint32_t id : made.column_ids) {
    table->columns[static_cast<size_t>(table->OrdinalOf(id))].not_null |= primary;
  }
  table->constraints.push_back(std::move(made));
  if (index.primary) {
    if (is_identity) table->identity_index = index.oid;
    ReplaceHiddenKey(std::move(index), table);
  } else {
    context->changes->AddIndex(table->key_id(), index.id);
    table->indexes.push_back(std::move(index));
  }
  co_return SqlStatus();
}

Task<SqlStatus> AddCheckConstraint(const ast::Constraint* constraint, TableDescriptor* table,
                                   SchemaContext* context) {
  std::function<SqlStatus()> bind = [&] {
    NameNumbers numbers;
    return AddCheck(*constraint, table, &numbers, *context);
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  CO_ASSIGN_OR_RETURN(table->constraints.back().oid,
                      co_await AllocateDescriptorIds(context->db, 1));
  co_return SqlStatus();
}

Task<SqlStatus> AddForeignKeyConstraint(const ast::Constraint* constraint, ast::Names columns,
                                        TableDescriptor* table, SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await AddForeignKey(constraint, std::move(columns), table, context));
  co_return co_await KeepReferenceIndexes(table, table, context);
}

namespace {

SqlError NoSuchConstraint(const TableDescriptor& table, const std::string& name) {
  return errors::Make(
      sqlstate::kUndefinedObject,
      fmt::format("constraint \"{}\" of relation \"{}\" does not exist", name, table.name));
}

std::vector<ConstraintDescriptor>::iterator FindConstraint(TableDescriptor* table,
                                                           const std::string& name) {
  return std::find_if(table->constraints.begin(), table->constraints.end(),
                      [&](const ConstraintDescriptor& c) { return c.name == name; });
}

}  // namespace

SqlStatus ValidateConstraint(const AlterAction& action, TableDescriptor* table) {
  const auto found = FindConstraint(table, action.name);
  if (found == table->constraints.end()) return NoSuchConstraint(*table, action.name);
  const bool foreign = found->kind == ConstraintDescriptor::Kind::kForeignKey;
  if (!foreign && found->kind != ConstraintDescriptor::Kind::kCheck) {
    return errors::Make(
        sqlstate::kWrongObjectType,
        fmt::format("constraint \"{}\" of relation \"{}\" is not a foreign key or check constraint",
                    action.name, table->name));
  }
  found->validated = true;
  return {};
}

SqlStatus AlterConstraint(const AlterAction& action, TableDescriptor* table) {
  const auto found = FindConstraint(table, action.name);
  if (found == table->constraints.end()) return NoSuchConstraint(*table, action.name);
  if (found->kind != ConstraintDescriptor::Kind::kForeignKey) {
    return errors::Make(
        sqlstate::kWrongObjectType,
        fmt::format("constraint \"{}\" of relation \"{}\" is not a foreign key constraint",
                    action.name, table->name));
  }
  const ast::ConstraintAttributes& attributes = action.constraint.attributes;
  found->initially_deferred = attributes.initially_deferred;
  found->deferrable = attributes.deferrable || attributes.initially_deferred;
  return {};
}

Task<SqlStatus> DropPrimaryKey(TableDescriptor* table, SchemaContext* context) {
  const TableWork work = {.stored = *table};
  const IndexDescriptor key = table->primary();
  DeleteNamespaceEntry(context->txn, table->schema_id, key.name);
  for (const ConstraintDescriptor& constraint : table->constraints) {
    if (constraint.index_id != key.id) continue;
    PutComment(context->txn, {table->id, CommentedObject::Part::kConstraint, constraint.oid},
               std::nullopt);
  }
  std::erase_if(table->constraints,
                [&](const ConstraintDescriptor& c) { return c.index_id == key.id; });
  table->indexes.erase(table->indexes.begin());
  CO_ASSIGN_OR_RETURN(const DescriptorId oid, co_await AllocateDescriptorIds(context->db, 1));
  AddHiddenKey(table, oid);
  SqlStatus kept = co_await KeepReferenceIndexes(nullptr, table, context);
  CO_RETURN_IF_ERROR(kept);
  if (WorkOfOpenTable(table->id, *context) != nullptr) co_return SqlStatus();
  co_return co_await UpdateRows(&work, table, context);
}

Task<SqlStatus> DropConstraint(const AlterAction* action, TableDescriptor* table,
                               SchemaContext* context) {
  const auto found = FindConstraint(table, action->name);
  if (found == table->constraints.end()) {
    co_return SkipOrFail(NoSuchConstraint(*table, action->name), action->if_exists, context);
  }
  const ConstraintDescriptor constraint = *found;
  // A partition's own key may also serve a plain unique index of its parent.
  const IndexDescriptor* const of_key = table->FindIndex(constraint.index_id);
  if (constraint.inherited_from == 0 && of_key != nullptr && of_key->inherited_from != 0) {
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format(
            "cannot drop constraint {} because an index of the partitioned table requires it",
            constraint.name));
  }
  if (constraint.inherited_from != 0) {
    co_return errors::Make(sqlstate::kInvalidTableDefinition,
                           fmt::format("cannot drop inherited constraint \"{}\" of relation \"{}\"",
                                       constraint.name, table->name));
  }
  if (constraint.kind == ConstraintDescriptor::Kind::kForeignKey) {
    co_return co_await RemoveForeignKey(table, constraint.oid, nullptr, context);
  }
  if (constraint.index_id != 0) {
    // Foreign keys of others rest on the index, unless another one has the same columns.
    TableDescriptor without = *table;
    std::erase_if(without.indexes,
                  [&](const IndexDescriptor& index) { return index.id == constraint.index_id; });
    const std::string what = fmt::format("constraint {} on table {}", constraint.name, table->name);
    SqlStatus left = co_await DropReferencesWithoutIndex(
        &without, table, what, "index " + constraint.name, action->behavior, context);
    CO_RETURN_IF_ERROR(left);
  }
  if (constraint.index_id == table->primary().id) {
    std::string what = fmt::format("constraint {} on table {}", constraint.name, table->name);
    SqlStatus left = co_await DropViewsOverKey(table, std::move(what), action->behavior, context);
    CO_RETURN_IF_ERROR(left);
    co_return co_await DropPrimaryKey(table, context);
  }
  const TableDescriptor before = *table;
  if (constraint.index_id != 0) {
    context->changes->DropIndex(table->key_id(), constraint.index_id);
    DeleteNamespaceEntry(context->txn, table->schema_id, constraint.name);
    std::erase_if(table->indexes,
                  [&](const IndexDescriptor& index) { return index.id == constraint.index_id; });
  }
  PutComment(context->txn, {table->id, CommentedObject::Part::kConstraint, constraint.oid},
             std::nullopt);
  std::erase_if(table->constraints,
                [&](const ConstraintDescriptor& c) { return c.oid == constraint.oid; });
  CO_RETURN_IF_ERROR(co_await KeepReferenceIndexes(&before, table, context));
  // Last, because it moves columns away from their places in `before`.
  if (constraint.index_id != 0) DropUnusedComputed(table);
  co_return SqlStatus();
}

}  // namespace steno::sql
