#include "sql/schema/table/typed_tables.h"

#include <fmt/format.h>

#include "sql/catalog/dependencies.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlStatus CheckColumnsAreFields(const TableDescriptor& table, const TypeDescriptor& type) {
  auto field = type.fields.begin();
  for (const ColumnDescriptor& column : table.columns) {
    if (column.hidden) continue;
    if (field == type.fields.end()) {
      return errors::DatatypeMismatch(fmt::format("table has extra column \"{}\"", column.name));
    }
    if (column.name != field->name) {
      return errors::DatatypeMismatch(fmt::format(
          "table has column \"{}\" where type requires \"{}\"", column.name, field->name));
    }
    if (column.type != field->type || column.domain != field->domain) {
      return errors::DatatypeMismatch(fmt::format(
          "table \"{}\" has different type for column \"{}\"", table.name, column.name));
    }
    ++field;
  }
  if (field == type.fields.end()) return {};
  return errors::DatatypeMismatch(fmt::format("table is missing column \"{}\"", field->name));
}

}  // namespace

Task<SqlResult<TypePtr>> LockTypeOfTable(ast::QualifiedName name, DescriptorId schema,
                                         SchemaContext* context) {
  // ALTER TYPE in another session could not reach it.
  if (IsTemporary(schema)) co_return Unsupported("a temporary typed table");
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindStored(NameKind::kType, name, context));
  if (!found.has_value()) co_return errors::UndefinedType(Dotted(name));
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(found->entry.id, context));
  TypePtr type = AsType(relation);
  if (type == nullptr || !type->composite) {
    co_return errors::Make(sqlstate::kWrongObjectType,
                           fmt::format("type {} is not a composite type", Dotted(name)));
  }
  if (IsTemporary(type->id)) co_return Unsupported("a table of a temporary type");
  CO_RETURN_IF_ERROR(co_await CheckMayChange(relation, privilege::kUsage, context));
  co_return type;
}

Task<SqlStatus> SetOfType(const AlterAction* action, TableDescriptor* table,
                          SchemaContext* context) {
  if (!action->of_type.has_value()) {
    if (table->of_type == 0) co_return errors::WrongObjectType(table->name, "a typed table");
    table->of_type = 0;
    co_return SqlStatus();
  }
  if (table->is_materialized_view()) co_return errors::WrongObjectType(table->name, "a table");
  if (table->partition_of != 0) {
    co_return errors::Make(sqlstate::kWrongObjectType, "typed tables cannot inherit");
  }
  CO_ASSIGN_OR_RETURN(const TypePtr type,
                      co_await LockTypeOfTable(*action->of_type, table->schema_id, context));
  CO_RETURN_IF_ERROR(CheckColumnsAreFields(*table, *type));
  table->of_type = type->id;
  co_return SqlStatus();
}

SqlStatus CheckTypedTableAction(const AlterAction& action, const TableDescriptor& table) {
  using Action = AlterAction::Type;
  const char* const change = action.type == Action::kAddColumn    ? "add column to"
                             : action.type == Action::kDropColumn ? "drop column from"
                             : action.type == Action::kAlterType  ? "alter column type of"
                                                                  : nullptr;
  if (table.of_type == 0 || change == nullptr) return {};
  return errors::Make(sqlstate::kWrongObjectType, fmt::format("cannot {} typed table", change));
}

Task<SqlResult<std::vector<DescriptorId>>> TypedTablesToChange(const TypeDescriptor* type,
                                                               bool cascade,
                                                               SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, type->id));
  std::vector<DescriptorId> tables;
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kTypedTable) continue;
    if (!cascade) {
      co_return errors::Make(
          sqlstate::kDependentObjectsStillExist,
          fmt::format("cannot alter type \"{}\" because it is the type of a typed table",
                      type->name))
          .WithHint("Add CASCADE to alter its tables too.");
    }
    CO_ASSIGN_OR_RETURN(const Relation table, co_await LockRelation(entry.dependent, context));
    CO_RETURN_IF_ERROR(co_await CheckMayChange(table, 0, context));
    tables.push_back(entry.dependent);
  }
  co_return tables;
}

}  // namespace steno::sql
