// ALTER .. RENAME: of a relation or a type, of an index, or of a column or constraint.
#include <algorithm>

#include "sql/catalog/trees/own_columns.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/object_address.h"
#include "sql/schema/table/column_users.h"
#include "sql/schema/table/not_null_names.h"
#include "sql/schema/table/partitions.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlStatus> RenameIndex(uint32_t index_id, std::string name, TableDescriptor* table,
                            SchemaContext* context) {
  auto taken = co_await Catalog::FindEntry(context->txn, table->schema_id, name, /*lock=*/true);
  CO_RETURN_IF_ERROR(taken);
  if (taken->has_value()) co_return errors::DuplicateTable(name);
  for (ConstraintDescriptor& constraint : table->constraints) {
    if (constraint.index_id == index_id) constraint.name = name;
  }
  for (IndexDescriptor& index : table->indexes) {
    if (index.id != index_id) continue;
    DeleteNamespaceEntry(context->txn, table->schema_id, index.name);
    index.name = name;
    PutNamespaceEntry(context->txn, table->schema_id, name,
                      {NamespaceEntry::Kind::kIndex, table->id, index.oid});
  }
  co_return SqlStatus();
}

namespace {

// Returns the table or view with the new name of its column.
template <typename T>
Task<SqlResult<T>> WithColumnRenamed(const ast::RenameStatement* rename, T table_or_view,
                                     SchemaContext* context) {
  const Relation before = std::make_shared<const T>(std::move(table_or_view));
  const uint32_t number = ColumnNumberOf(before, rename->sub_name);
  if (number == 0) co_return errors::UndefinedColumn(rename->sub_name);
  if (ColumnNumberOf(before, rename->new_name) != 0)
    co_return errors::DuplicateColumnOfRelation(rename->new_name, NameOf(before));
  CO_RETURN_IF_ERROR(co_await CheckMayRename(before, rename->sub_name, context));
  T after = *std::get<std::shared_ptr<const T>>(before);
  if constexpr (std::is_same_v<T, TableDescriptor>) {
    after.columns[static_cast<size_t>(after.OrdinalOf(number))].name = rename->new_name;
    RenameOwnColumn(rename->sub_name, rename->new_name, &after);
  } else {
    after.columns[number - 1].name = rename->new_name;
  }
  co_return after;
}

Task<SqlStatus> RenameColumnOfTable(const ast::RenameStatement* rename, TableDescriptor* table,
                                    SchemaContext* context) {
  if (table->partition_of != 0 && table->FindColumn(rename->sub_name) != nullptr) {
    co_return errors::Make(sqlstate::kInvalidTableDefinition,
                           "cannot rename inherited column \"" + rename->sub_name + "\"");
  }
  CO_RETURN_IF_ERROR(co_await CheckMayChangePartitions(table, 0, context));
  const PartitionChange rename_in = [&](const TableDescriptor*,
                                        TableDescriptor* one) -> Task<SqlStatus> {
    CO_ASSIGN_OR_RETURN(*one, co_await WithColumnRenamed(rename, *one, context));
    co_return SqlStatus();
  };
  SqlStatus renamed = co_await rename_in(nullptr, table);
  CO_RETURN_IF_ERROR(renamed);
  co_return co_await ChangePartitions(table, &rename_in, context);
}

Task<SqlStatus> RenameConstraint(const ast::RenameStatement* rename, TableDescriptor* table,
                                 SchemaContext* context) {
  const auto named = [&](const std::string& name) {
    return std::ranges::find_if(table->constraints,
                                [&](const ConstraintDescriptor& c) { return c.name == name; });
  };
  if (const ColumnDescriptor* const column = FindNotNull(rename->sub_name, *table, *context)) {
    co_return NameNotNull(rename->new_name, column->name, table, *context);
  }
  const auto found = named(rename->sub_name);
  if (found == table->constraints.end()) {
    co_return errors::Make(
        sqlstate::kUndefinedObject,
        "constraint \"" + rename->sub_name + "\" for table \"" + table->name + "\" does not exist");
  }
  if (named(rename->new_name) != table->constraints.end()) {
    co_return errors::Make(sqlstate::kDuplicateObject, "constraint \"" + rename->new_name +
                                                           "\" for relation \"" + table->name +
                                                           "\" already exists");
  }
  if (found->index_id != 0) {
    co_return co_await RenameIndex(found->index_id, rename->new_name, table, context);
  }
  if (found->inherited_from != 0 && found->kind == ConstraintDescriptor::Kind::kCheck) {
    co_return errors::Make(sqlstate::kInvalidTableDefinition,
                           "cannot rename inherited constraint \"" + found->name + "\"");
  }
  found->name = rename->new_name;
  co_return SqlStatus();
}

// 42809 where ALTER names another kind of relation; ALTER TABLE renames all of them but types.
SqlStatus CheckKind(const ast::RenameStatement& rename, const Relation& relation) {
  switch (rename.relation) {
    case ast::ObjectType::kSequence:
      if (AsSequence(relation) == nullptr)
        return errors::WrongObjectType(NameOf(relation), "a sequence");
      break;
    case ast::ObjectType::kView:
      if (AsView(relation) == nullptr) return errors::WrongObjectType(NameOf(relation), "a view");
      break;
    case ast::ObjectType::kMaterializedView: {
      const TablePtr table = AsTable(relation);
      const bool materialized = table != nullptr && table->is_materialized_view();
      if (!materialized) return errors::WrongObjectType(NameOf(relation), "a materialized view");
      break;
    }
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain:
      if (AsType(relation) == nullptr) return errors::UndefinedType(NameOf(relation));
      break;
    default:
      if (AsType(relation) != nullptr) return errors::UndefinedTable(NameOf(relation));
      break;
  }
  return {};
}

}  // namespace

Task<SqlStatus> RenameRelation(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(object.address.id, context));
  if (object.address.kind == ObjectKind::kCollation) name = CollationKey(name);
  const TypePtr type = AsType(relation);
  const SqlStatus is_free = co_await CheckNameIsFree(object.schema, name, context);
  if (!is_free.has_value() && is_free.error().sqlstate == sqlstate::kDuplicateTable &&
      type != nullptr && !type->composite) {
    co_return errors::DuplicateObject("type", name);
  }
  CO_RETURN_IF_ERROR(is_free);
  if (type != nullptr) {
    CO_RETURN_IF_ERROR(co_await CheckNoExtensionType(object.schema, name, context));
  }
  DeleteNamespaceEntry(context->txn, object.schema, NameOf(relation));
  PutNamespaceEntry(context->txn, object.schema, name, NamespaceEntryOf(relation));
  std::visit(
      [&](const auto& before) {
        auto renamed = std::make_shared<std::remove_cvref_t<decltype(*before)>>(*before);
        renamed->name = name;
        PutChanged(std::shared_ptr<const std::remove_cvref_t<decltype(*before)>>(renamed), context);
      },
      relation);
  co_return SqlStatus();
}

Task<SqlStatus> RenameInTable(const ast::RenameStatement* rename, TableDescriptor table,
                              SchemaContext* context) {
  const bool column = rename->object == ast::ObjectType::kColumn;
  SqlStatus renamed = co_await (column ? RenameColumnOfTable(rename, &table, context)
                                       : RenameConstraint(rename, &table, context));
  CO_RETURN_IF_ERROR(renamed);
  const DescriptorId partitioned = table.is_partitioned() ? table.id : 0;
  PutTable(std::move(table), context);
  co_return partitioned == 0 ? SqlStatus() : co_await SyncPartitions(partitioned, context);
}

Task<SqlResult<std::string>> RenamePart(const ast::RenameStatement* rename,
                                        SchemaContext* context) {
  using Type = ast::ObjectType;
  const std::string tag = SchemaStatementTag(*rename);
  const bool column = rename->object == Type::kColumn;
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockRelation(rename->name, context));
  if (!relation.has_value()) {
    const std::string name = Dotted(rename->name);
    const bool type = rename->relation == Type::kType || rename->relation == Type::kDomain;
    SqlError missing = type ? errors::UndefinedType(name) : errors::UndefinedTable(name);
    CO_RETURN_IF_ERROR(SkipOrFail(std::move(missing), rename->if_exists, context));
    co_return tag;
  }
  CO_RETURN_IF_ERROR(CheckKind(*rename, *relation));
  CO_RETURN_IF_ERROR(co_await CheckNotOfCron(*relation, "alter", context));
  if (const ViewPtr found = AsView(*relation); found != nullptr && column) {
    CO_ASSIGN_OR_RETURN(ViewDescriptor view, co_await WithColumnRenamed(rename, *found, context));
    PutChanged(std::make_shared<const ViewDescriptor>(std::move(view)), context);
    co_return tag;
  }
  if (const TypePtr found = AsType(*relation)) {
    TypeDescriptor type = *found;
    const auto check =
        std::ranges::find(type.checks, rename->sub_name, &TypeDescriptor::Check::name);
    if (check != type.checks.end()) {
      if (check->name != rename->new_name)
        CO_RETURN_IF_ERROR(CheckConstraintNameIsFree(rename->new_name, type));
      check->name = rename->new_name;
    } else if (IsNotNullName(rename->sub_name, type, *context)) {
      CO_RETURN_IF_ERROR(NameNotNull(rename->new_name, &type));
    } else {
      co_return errors::Make(
          sqlstate::kUndefinedObject,
          "constraint \"" + rename->sub_name + "\" for domain " + type.name + " does not exist");
    }
    PutChanged(std::make_shared<const TypeDescriptor>(std::move(type)), context);
    co_return tag;
  }
  const TablePtr found = AsTable(*relation);
  if (found == nullptr) co_return errors::WrongObjectType(rename->name.name, "a table");
  if (column && found->of_type != 0) {
    co_return errors::Make(sqlstate::kWrongObjectType, "cannot rename column of typed table");
  }
  CO_RETURN_IF_ERROR(co_await RenameInTable(rename, *found, context));
  co_return tag;
}

}  // namespace steno::sql
