#include "sql/session/plans/current_of.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/parser/ast_print.h"
#include "sql/types/errors.h"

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

// Returns the primary key of the table's row that the cursor is on.
SqlResult<Row> KeyAtCursor(const Portal& cursor, const std::string& name,
                           const TableDescriptor& table) {
  SqlError no_row = errors::Make(sqlstate::kInvalidCursorState,
                                 fmt::format("cursor \"{}\" is not positioned on a row", name));
  if (cursor.current.empty()) return no_row;
  const std::vector<OutputColumn>& columns = cursor.plan->columns;
  Row key;
  for (const IndexColumn& part : table.primary().columns) {
    // The keys that DECLARE has added come last.
    size_t end = columns.size();
    while (end > 0 && (columns[end - 1].table != table.id ||
                       columns[end - 1].column_number != static_cast<int>(part.column_id)))
      --end;
    if (end == 0) {
      return errors::FeatureNotSupported(
                 "WHERE CURRENT OF is supported for cursors with the table's primary key among "
                 "their columns")
          .WithHint(fmt::format("Table \"{}\", cursor \"{}\".", table.name, name));
    }
    key.push_back(cursor.current.Get(end - 1, 0));
    if (key.back().is_null()) return no_row;  // an outer join has found none
  }
  return key;
}

}  // namespace

const std::string* CursorOf(const ast::Statement& statement) {
  const ast::ExprPtr* const where = TargetOf(const_cast<ast::Statement&>(statement)).where;
  const bool named =
      where != nullptr && *where != nullptr && (*where)->kind == ast::ExprKind::kCurrentOf;
  return named ? &ast::As<ast::CurrentOf>(**where).cursor : nullptr;
}

ast::ExprPtr CurrentRow::Equal(const std::string& table, std::string column, ExprPtr value) {
  auto name = std::make_unique<ast::ColumnRef>();
  name->names = {table, std::move(column)};
  values_.push_back(std::move(value));
  auto parameter = std::make_unique<ast::Parameter>();
  parameter->number = -static_cast<int>(values_.size());
  auto equal = std::make_unique<ast::BinaryOp>();
  equal->op = {.schema = "pg_catalog", .name = "="};
  equal->left = std::move(name);
  equal->right = std::move(parameter);
  return equal;
}

SqlResult<const ast::Statement*> CurrentRow::Rewrite(const ast::Statement& statement,
                                                     const Portal& cursor, const RowMoves& moves) {
  const std::string name = *CursorOf(statement);
  // A copy of the tree, to be changed.
  ASSIGN_OR_RETURN(rewritten_, Parse(ToSql(statement), TextOrigin::kInternal));
  const Target target = TargetOf(*rewritten_[0].statement);
  const TablePtr table = FindScan(*cursor.plan->root, target.table->name);
  if (table == nullptr) {
    return errors::Make(sqlstate::kInvalidCursorState,
                        fmt::format("cursor \"{}\" is not a simply updatable scan of table \"{}\"",
                                    name, target.table->name));
  }
  table_ = table;
  ASSIGN_OR_RETURN(Row key, KeyAtCursor(cursor, name, *table));
  bool is_deleted = false;
  if (cursor.watch != nullptr && table->tree == nullptr) {
    std::optional<Row> moved = moves.Follow(*table, key, *cursor.watch);
    if (moved.has_value() && moved->empty()) {
      return errors::Make(sqlstate::kInvalidCursorState,
                          fmt::format("cursor \"{}\" has lost track of its row", name))
          .WithDetail("Too many rows were deleted or given another key while it was open.")
          .WithHint("Name the row by its primary key.");
    }
    is_deleted = !moved.has_value();
    if (moved.has_value()) key = *std::move(moved);
  }
  const std::string& alias = target.alias->empty() ? target.table->name : *target.alias;
  auto all = std::make_unique<ast::BoolExpr>();
  // The statement may name another table that is called as the cursor's. NULL matches no row.
  const Datum table_id = is_deleted ? Datum::Null() : Datum::Int(table->id);
  all->args.push_back(Equal(alias, "tableoid", MakeConstant(Type{TypeId::kOid}, table_id)));
  for (size_t i = 0; i < key.size(); ++i) {
    const int ordinal = table->OrdinalOf(table->primary().columns[i].column_id);
    const ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
    all->args.push_back(Equal(alias, column.hidden ? std::string(kHiddenKeyName) : column.name,
                              MakeConstant(column.type, std::move(key[i]))));
  }
  *target.where = std::move(all);
  return rewritten_[0].statement.get();
}

SqlStatus CurrentRow::CheckSameRows(CatalogView* view) const {
  ASSIGN_OR_RETURN(const TablePtr now, view->FindTable(table_->id));
  if (now->primary().id == table_->primary().id) return {};
  return errors::Make(
      sqlstate::kInvalidCursorState,
      fmt::format("table \"{}\" was truncated or rewritten after the cursor was opened",
                  table_->name));
}

void CurrentRow::Begin() {
  if (variables_ != nullptr) variables_->Begin();
}

SqlResult<ExprPtr> CurrentRow::Find(const ast::Names& names) {
  if (variables_ == nullptr) return ExprPtr();
  return variables_->Find(names);
}

SqlResult<ExprPtr> CurrentRow::FindParameter(int number) {
  if (number < 0) return values_.at(static_cast<size_t>(-1 - number));
  if (variables_ == nullptr) return ExprPtr();
  return variables_->FindParameter(number);
}

std::optional<VariableNames::Rows> CurrentRow::FindRows(const std::string& name) {
  return variables_ == nullptr ? std::nullopt : variables_->FindRows(name);
}

VariableNames::Conflict CurrentRow::conflict() const {
  return variables_ == nullptr ? Conflict::kError : variables_->conflict();
}

}  // namespace steno::sql
