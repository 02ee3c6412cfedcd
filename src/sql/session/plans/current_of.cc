#include "sql/session/plans/current_of.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/table_codec.h"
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

using IsTarget = std::function<bool(const TableDescriptor&)>;

TablePtr FindScan(const PhysicalNode& node, const IsTarget& is_target) {
  if (node.kind == PhysicalKind::kScan && is_target(*As<ScanNode>(node).table)) {
    return As<ScanNode>(node).table;
  }
  if (node.kind == PhysicalKind::kLookupJoin) {
    const TablePtr& table = As<LookupJoinNode>(node).table;
    if (is_target(*table) && table->tree == nullptr) return table;
  }
  for (const PhysicalPtr& input : node.inputs) {
    if (TablePtr found = FindScan(*input, is_target)) return found;
  }
  return nullptr;
}

// The partitioned table that the cursor reads, if the target is that table or one below it.
TablePtr FindPartitioned(const PlannedStatement& plan, const IsTarget& is_target) {
  const auto matches = [&](const PartitionTree::Node& node) { return is_target(*node.table); };
  for (const Relation& relation : plan.reads.relations) {
    TablePtr table = AsTable(relation);
    if (table == nullptr || table->tree == nullptr) continue;
    if (std::ranges::any_of(table->tree->nodes(), matches)) return table;
  }
  return nullptr;
}

// Whether an output column can be a key of the table's row that the query locks, if it locks any.
bool MayBeOfLockedRow(const PhysicalNode& node, int slot, DescriptorId table) {
  if (node.kind == PhysicalKind::kLimit) return MayBeOfLockedRow(*node.inputs[0], slot, table);
  if (node.kind == PhysicalKind::kProject) {
    const Expr& value = *As<ProjectNode>(node).exprs[static_cast<size_t>(slot)];
    return value.kind != ExprKind::kColumn || MayBeOfLockedRow(*node.inputs[0], value.index, table);
  }
  if (node.kind != PhysicalKind::kLockRows) return true;
  bool locks_table = false;
  for (const LockRowsNode::Target& target : As<LockRowsNode>(node).targets) {
    if (target.table->id != table) continue;
    if (std::ranges::count(target.key_slots, slot) > 0) return true;
    locks_table = true;
  }
  return !locks_table;
}

// Returns the values that the key columns have in the table's row that the cursor is on.
SqlResult<Row> KeyAtCursor(const Portal& cursor, const std::string& name,
                           const TableDescriptor& table, const std::vector<int>& ordinals) {
  SqlError no_row = errors::Make(sqlstate::kInvalidCursorState,
                                 fmt::format("cursor \"{}\" is not positioned on a row", name));
  if (cursor.current.empty()) return no_row;
  const std::vector<OutputColumn>& columns = cursor.plan->columns;
  Row key;
  for (const int ordinal : ordinals) {
    const auto number = static_cast<int>(table.columns[static_cast<size_t>(ordinal)].id);
    // A self-join has the column of several rows.
    const auto is_key = [&](size_t i) {
      return columns[i].table == table.id && columns[i].column_number == number &&
             MayBeOfLockedRow(*cursor.plan->root, static_cast<int>(i), table.id);
    };
    // The keys that DECLARE has added come last.
    size_t end = columns.size();
    while (end > 0 && !is_key(end - 1)) --end;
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

struct RowAtCursor {
  TablePtr table;  // that stores it
  Row key;
  bool is_in_target = true;  // false: it is in another partition than the statement names
};

SqlResult<RowAtCursor> RowInPartitions(const Portal& cursor, const std::string& name,
                                       const TableDescriptor& root, const IsTarget& is_target) {
  const PartitionTree& tree = *root.tree;
  const std::vector<int> tableoid = {static_cast<int>(tree.tableoid())};
  ASSIGN_OR_RETURN(const Row id, KeyAtCursor(cursor, name, root, tableoid));
  const PartitionTree::Leaf* const leaf = tree.FindLeaf(static_cast<DescriptorId>(id[0].as_int()));
  if (leaf == nullptr) return errors::Internal("the row of a cursor is in no partition");
  std::vector<int> ordinals = RowKeyOrdinals(*leaf->table);
  for (int& ordinal : ordinals) ordinal = leaf->root_ordinals[static_cast<size_t>(ordinal)];
  RowAtCursor row{.table = leaf->table, .key = {}, .is_in_target = false};
  ASSIGN_OR_RETURN(row.key, KeyAtCursor(cursor, name, root, ordinals));
  // A table precedes its partitions.
  DescriptorId above = leaf->table->id;
  for (auto node = tree.nodes().rbegin(); node != tree.nodes().rend(); ++node) {
    if (node->table->id != above) continue;
    row.is_in_target = row.is_in_target || is_target(*node->table);
    above = node->table->partition_of;
  }
  return row;
}

SqlResult<RowAtCursor> FindRowAtCursor(const Portal& cursor, const std::string& name,
                                       const Relation& target) {
  // Tables of several schemas may have the target's name.
  IsTarget is_target = [&](const TableDescriptor& one) { return one.id == IdOf(target); };
  if (FindScan(*cursor.plan->root, is_target) == nullptr &&
      FindPartitioned(*cursor.plan, is_target) == nullptr) {
    is_target = [&](const TableDescriptor& one) { return one.name == NameOf(target); };
  }
  const TablePtr table = FindScan(*cursor.plan->root, is_target);
  const auto is_its_column = [&](const OutputColumn& column) { return column.table == table->id; };
  if (table == nullptr || std::ranges::none_of(cursor.plan->columns, is_its_column)) {
    if (const TablePtr root = FindPartitioned(*cursor.plan, is_target)) {
      return RowInPartitions(cursor, name, *root, is_target);
    }
  }
  if (table == nullptr) {
    return errors::Make(sqlstate::kInvalidCursorState,
                        fmt::format("cursor \"{}\" is not a simply updatable scan of table \"{}\"",
                                    name, NameOf(target)));
  }
  ASSIGN_OR_RETURN(Row key, KeyAtCursor(cursor, name, *table, RowKeyOrdinals(*table)));
  return RowAtCursor{.table = table, .key = std::move(key)};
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
                                                     const Portal& cursor, const RowMoves& moves,
                                                     CatalogView* view) {
  values_.clear();
  const std::string name = *CursorOf(statement);
  // A copy of the tree, to be changed.
  ASSIGN_OR_RETURN(rewritten_, Parse(ToSql(statement), TextOrigin::kInternal));
  const Target target = TargetOf(*rewritten_[0].statement);
  const ast::QualifiedName& named = *target.table;
  ASSIGN_OR_RETURN(const Relation relation,
                   view->FindRelation(named.catalog, named.schema, named.name));
  ASSIGN_OR_RETURN(RowAtCursor row, FindRowAtCursor(cursor, name, relation));
  table_ = row.table;
  const TablePtr& table = row.table;
  Row& key = row.key;
  bool is_absent = !row.is_in_target;
  if (is_absent) {
    key.clear();  // that partition may have another primary key
  } else if (cursor.watch != nullptr) {
    std::optional<Row> moved = moves.Follow(*table, key, *cursor.watch);
    if (moved.has_value() && moved->empty()) {
      return errors::Make(sqlstate::kInvalidCursorState,
                          fmt::format("cursor \"{}\" has lost track of its row", name))
          .WithDetail("Too many rows were deleted or given another key while it was open.")
          .WithHint("Name the row by its primary key.");
    }
    is_absent = !moved.has_value();
    if (moved.has_value()) key = *std::move(moved);
  }
  const std::string& alias = target.alias->empty() ? target.table->name : *target.alias;
  auto all = std::make_unique<ast::BoolExpr>();
  // The statement may name another table that is called as the cursor's. NULL matches no row.
  const Datum table_id = is_absent ? Datum::Null() : Datum::Int(table->id);
  all->args.push_back(Equal(alias, "tableoid", MakeConstant(Type{TypeId::kOid}, table_id)));
  ASSIGN_OR_RETURN(const TablePtr now, view->FindTable(table->id));
  for (size_t i = 0; i < key.size(); ++i) {
    const int ordinal = table->OrdinalOf(table->primary().columns[i].column_id);
    const ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
    // The column may have been renamed. If it is gone, CheckSameRows fails.
    const int ordinal_now = now->OrdinalOf(column.id);
    const std::string& name_now =
        ordinal_now < 0 ? column.name : now->columns[static_cast<size_t>(ordinal_now)].name;
    all->args.push_back(Equal(alias, column.hidden ? std::string(kHiddenKeyName) : name_now,
                              MakeConstant(column.type, std::move(key[i]))));
  }
  *target.where = all->args.size() == 1 ? std::move(all->args[0]) : ast::ExprPtr(std::move(all));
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
