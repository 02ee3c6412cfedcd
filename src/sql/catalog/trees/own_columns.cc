#include "sql/catalog/trees/own_columns.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "sql/catalog/access/access.h"
#include "sql/parser/parser.h"
#include "sql/stored/row_lists.h"

namespace steno::sql {

Reference OwnColumnNamed(std::string name) {
  const uint32_t needs_quotes = QuoteIdentifier(name) == name ? 0 : 1;
  return {Reference::Kind::kOwnColumn, needs_quotes, 0, std::move(name)};
}

StoredSql WithColumnIds(const StoredSql& sql, const Relation& relation) {
  using enum Reference::Kind;
  return sql.Mapped([&relation](Reference* one) {
    if (one->kind != kOwnColumn && one->kind != kOwnOrder) return;
    // A system column keeps its name.
    const uint32_t number = ColumnNumberOf(relation, one->detail);
    if (number == 0) return;
    *one = {one->kind == kOwnColumn ? kColumn : kColumnOrder, IdOf(relation), number};
  });
}

StoredSql WithColumnNames(const StoredSql& sql, const Relation& relation) {
  using enum Reference::Kind;
  if (!sql.is_tree()) {
    if (sql.is_query()) return sql;
    return StoredSql::Expression(
        sql.Printed([&](const Reference& one) -> std::optional<std::string> {
          if (one.kind != kColumn) return std::nullopt;
          return QuoteIdentifier(ColumnName(relation, one.part));
        }));
  }
  return sql.Mapped([&relation](Reference* one) {
    if (one->kind == kColumn) *one = OwnColumnNamed(ColumnName(relation, one->part));
    if (one->kind == kColumnOrder) *one = {kOwnOrder, 0, 0, ColumnName(relation, one->part)};
  });
}

bool NamesOwnColumn(const StoredSql& sql, std::string_view name) {
  return std::ranges::any_of(sql.References(), [name](const Reference& one) {
    return one.kind == Reference::Kind::kOwnColumn && one.detail == name;
  });
}

bool NamesColumnOrField(const StoredSql& sql, DescriptorId owner, uint32_t id) {
  using enum Reference::Kind;
  return std::ranges::any_of(sql.References(), [owner, id](const Reference& one) {
    return (one.kind == kColumn || one.kind == kItemColumn || one.kind == kField) &&
           one.id == owner && one.part == id;
  });
}

std::string TextWithPlainRows(const StoredSql& sql, const TableDescriptor& table) {
  if (!sql.is_tree()) return WithWholeRowsShown(sql.bytes(), "");
  std::vector<std::string> columns;
  const auto add = [&](const std::string& name) {
    if (table.FindColumn(name) != nullptr &&
        std::ranges::count(columns, QuoteIdentifier(name)) == 0)
      columns.push_back(QuoteIdentifier(name));
  };
  for (const Reference& one : sql.References()) {
    if (one.kind == Reference::Kind::kOwnOrder) add(one.detail);
  }
  return sql.Printed([&](const Reference& one) -> std::optional<std::string> {
    if (one.kind != Reference::Kind::kWholeRow) return std::nullopt;
    for (const ColumnDescriptor& column : table.columns) {
      if (!column.hidden) add(column.name);
    }
    return absl::StrJoin(columns, ", ");
  });
}

void RenameOwnColumn(std::string_view from, const std::string& to, TableDescriptor* table) {
  const auto rename = [&](Reference* one) {
    if (one->detail != from) return;
    if (one->kind == Reference::Kind::kOwnOrder) one->detail = to;
    if (one->kind == Reference::Kind::kOwnColumn && !to.empty()) *one = OwnColumnNamed(to);
  };
  for (ColumnDescriptor& column : table->columns)
    column.default_expr = column.default_expr.Mapped(rename);
  for (ConstraintDescriptor& check : table->constraints)
    check.check_expr = check.check_expr.Mapped(rename);
}

}  // namespace steno::sql
