#include "sql/schema/table/not_null_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool HasConstraintNamed(const std::string& name, const TableDescriptor& table) {
  return std::ranges::count(table.constraints, name, &ConstraintDescriptor::name) > 0;
}

const ColumnDescriptor* ColumnOfNotNull(const std::string& name, const TableDescriptor& table) {
  const auto column = std::ranges::find_if(table.columns, [&](const ColumnDescriptor& one) {
    return one.not_null && !one.hidden &&
           utf8::Truncate(NotNullName(table, one), kNameLengthMax) == name;
  });
  return column == table.columns.end() ? nullptr : &*column;
}

}  // namespace

const ColumnDescriptor* FindNotNull(const std::string& name, const TableDescriptor& table,
                                    const SchemaContext& context) {
  if (!SeesNotNullNames(context) || HasConstraintNamed(name, table)) return nullptr;
  return ColumnOfNotNull(name, table);
}

SqlStatus NameNotNull(const std::string& name, const std::string& column, TableDescriptor* table,
                      const SchemaContext& context) {
  if (name.empty()) return {};
  ColumnDescriptor& named =
      table->columns[static_cast<size_t>(table->OrdinalOf(std::string_view(column)))];
  const ColumnDescriptor* const holder = ColumnOfNotNull(name, *table);
  const bool taken = (holder != nullptr && holder != &named) || HasConstraintNamed(name, *table);
  if (!taken) {
    named.not_null_name = name;
    return {};
  }
  // Before PostgreSQL 18 the name means nothing, so it cannot be wrong.
  if (!SeesNotNullNames(context)) return {};
  return errors::Make(
      sqlstate::kDuplicateObject,
      fmt::format("constraint \"{}\" for relation \"{}\" already exists", name, table->name));
}

SqlStatus NameNotNull(const ast::ColumnDef& definition, TableDescriptor* table,
                      const SchemaContext& context) {
  for (const ast::Constraint& constraint : definition.constraints) {
    if (constraint.type != ast::Constraint::Type::kNotNull) continue;
    RETURN_IF_ERROR(NameNotNull(constraint.name, definition.name, table, context));
  }
  return {};
}

bool SeesNotNullNames(const SchemaContext& context) {
  return context.eval->session != nullptr && ReportsVersion18(*context.eval->session);
}

bool IsNotNullName(const std::string& name, const TypeDescriptor& domain,
                   const SchemaContext& context) {
  return domain.not_null && (name == domain.not_null_name || SeesNotNullNames(context)) &&
         utf8::Truncate(NotNullName(domain), kNameLengthMax) == name;
}

SqlStatus NameNotNull(const std::string& name, TypeDescriptor* domain) {
  if (name.empty()) return {};
  RETURN_IF_ERROR(CheckConstraintNameIsFree(name, *domain));
  domain->not_null_name = name;
  return {};
}

SqlStatus CheckConstraintNameIsFree(const std::string& name, const TypeDescriptor& domain) {
  if (std::ranges::count(domain.checks, name, &TypeDescriptor::Check::name) == 0) return {};
  return errors::Make(
      sqlstate::kDuplicateObject,
      fmt::format("constraint \"{}\" for domain \"{}\" already exists", name, domain.name));
}

}  // namespace steno::sql
