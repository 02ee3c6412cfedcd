#include "sql/session/plans/current_of.h"

#include <fmt/format.h>

#include "sql/binder/binder.h"
#include "sql/parser/ast_print.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

// The condition, the table and its alias of an UPDATE or a DELETE.
struct Target {
  ast::ExprPtr* where = nullptr;
  const ast::QualifiedName* table = nullptr;
  const std::string* alias = nullptr;
};

Target TargetOf(ast::Statement& statement) {
  if (statement.kind == ast::StatementKind::kUpdate) {
    auto& update = ast::As<ast::UpdateStatement>(statement);
    return {&update.where, &update.table, &update.alias};
  }
  if (statement.kind == ast::StatementKind::kDelete) {
    auto& remove = ast::As<ast::DeleteStatement>(statement);
    return {&remove.where, &remove.table, &remove.alias};
  }
  return {};
}

TablePtr FindScan(const PhysicalNode& node, const std::string& name) {
  if (node.kind == PhysicalKind::kScan && As<ScanNode>(node).table->name == name) {
    return As<ScanNode>(node).table;
  }
  if (node.kind == PhysicalKind::kLookupJoin && As<LookupJoinNode>(node).table->name == name) {
    return As<LookupJoinNode>(node).table;
  }
  for (const PhysicalPtr& input : node.inputs) {
    if (TablePtr found = FindScan(*input, name)) return found;
  }
  return nullptr;
}

// column = 'value'
ast::ExprPtr Equal(const std::string& table, const std::string& column, std::string value) {
  auto name = std::make_unique<ast::ColumnRef>();
  name->names = {table, column};
  auto literal = std::make_unique<ast::Literal>();
  literal->type = ast::Literal::Type::kString;
  literal->text = std::move(value);
  auto equal = std::make_unique<ast::BinaryOp>();
  equal->op.name = "=";
  equal->left = std::move(name);
  equal->right = std::move(literal);
  return equal;
}

}  // namespace

const std::string* CursorOf(const ast::Statement& statement) {
  const ast::ExprPtr* const where = TargetOf(const_cast<ast::Statement&>(statement)).where;
  const bool named =
      where != nullptr && *where != nullptr && (*where)->kind == ast::ExprKind::kCurrentOf;
  return named ? &ast::As<ast::CurrentOf>(**where).cursor : nullptr;
}

SqlResult<std::vector<ParsedStatement>> WithCurrentRow(const ast::Statement& statement,
                                                       const PlannedStatement& plan,
                                                       const Batch& row,
                                                       const FormatSettings& settings) {
  const std::string cursor = *CursorOf(statement);
  // A copy of the tree, to be changed.
  ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed,
                   Parse(ToSql(statement), TextOrigin::kInternal));
  const Target target = TargetOf(*parsed[0].statement);
  const TablePtr table = FindScan(*plan.root, target.table->name);
  if (table == nullptr) {
    return errors::Make(sqlstate::kInvalidCursorState,
                        fmt::format("cursor \"{}\" is not a simply updatable scan of table \"{}\"",
                                    cursor, target.table->name));
  }
  SqlError no_row = errors::Make(sqlstate::kInvalidCursorState,
                                 fmt::format("cursor \"{}\" is not positioned on a row", cursor));
  if (row.empty()) return no_row;
  const std::string& alias = target.alias->empty() ? target.table->name : *target.alias;
  ast::ExprList conditions;
  // The statement may name another table that is called as the cursor's.
  conditions.push_back(Equal(alias, "tableoid", std::to_string(table->id)));
  for (const IndexColumn& part : table->primary().columns) {
    const ColumnDescriptor& column =
        table->columns[static_cast<size_t>(table->OrdinalOf(part.column_id))];
    // The keys that DECLARE has added come last.
    size_t end = plan.columns.size();
    while (end > 0 && (plan.columns[end - 1].table != table->id ||
                       plan.columns[end - 1].column_number != static_cast<int>(column.id)))
      --end;
    if (end == 0) {
      return errors::FeatureNotSupported(
                 "WHERE CURRENT OF is supported for cursors with the table's primary key among "
                 "their columns")
          .WithHint(fmt::format("Table \"{}\", cursor \"{}\".", table->name, cursor));
    }
    const Datum& key = row.Get(end - 1, 0);
    if (key.is_null()) return no_row;  // an outer join has found none
    ASSIGN_OR_RETURN(std::string value, TextOut(column.type, key, settings));
    conditions.push_back(
        Equal(alias, column.hidden ? std::string(kHiddenKeyName) : column.name, std::move(value)));
  }
  auto all = std::make_unique<ast::BoolExpr>();
  all->args = std::move(conditions);
  *target.where = std::move(all);
  return parsed;
}

}  // namespace steno::sql
