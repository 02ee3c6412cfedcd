#include "sql/binder/stored/whole_rows.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/routine_calls.h"
#include "sql/stored/row_lists.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

ExprPtr ChangeWholeRowArguments(const ExprPtr& e,
                                const std::function<void(const Expr&, Expr*)>& change) {
  return Rewrite(e, [&change](const ExprPtr& node) -> ExprPtr {
    auto parent = std::make_shared<Expr>(*node);
    for (ExprPtr& arg : parent->args) {
      if (!IsWholeRowReference(*arg)) continue;
      auto row = std::make_shared<Expr>(*arg);
      change(*node, row.get());
      arg = std::move(row);
    }
    return parent;
  });
}

bool IsCastToComposite(const Expr& e) {
  return e.kind == ExprKind::kCast && IsComposite(e.type.id);
}

// Such a cast would fail once the row has more columns. A partition has its parent's expressions.
bool IsCastToOtherType(const Expr& e, const TableDescriptor& table) {
  if (!IsCastToComposite(e)) return false;
  const DescriptorId relation = RelationOfRowType(static_cast<uint32_t>(e.type.id));
  return relation != table.id && (relation == 0 || table.partition_of == 0);
}

bool HasRowsAsFields(const Expr& parent) {
  return parent.kind == ExprKind::kRow || parent.kind == ExprKind::kRowCompare;
}

void AppendListMarker(RowList::Row of, const Expr& parent, Expr* row) {
  const RowList list{.row = of, .is_field = HasRowsAsFields(parent)};
  row->args.push_back(MakeColumn(0, Type{TypeId::kUnknown}, ToMarker(list.marker())));
}

// A ROW(..) that is cast to a table's type has names, too.
bool HasAllColumns(const Expr& row, const TableDescriptor& table) {
  for (size_t i = 0; i < row.args.size(); ++i) {
    const Expr& field = *row.args[i];
    if (field.kind != ExprKind::kColumn || table.columns[static_cast<size_t>(field.index)].name !=
                                               row.value.as_array().elements[i].as_string()) {
      return false;
    }
  }
  const auto is_visible = [](const ColumnDescriptor& column) {
    return !column.hidden && column.state == ElementState::kPublic;
  };
  return std::cmp_equal(row.args.size(), std::ranges::count_if(table.columns, is_visible));
}

}  // namespace

bool IsRowList(const ast::RowExpr& e) {
  const auto is_column = [](const ast::ExprPtr& field) {
    return field->kind == ast::ExprKind::kColumnRef && !ast::As<ast::ColumnRef>(*field).star;
  };
  return !e.fields.empty() && std::ranges::all_of(e.fields, is_column) &&
         ast::As<ast::ColumnRef>(*e.fields.back()).names.back() == kEndOfRowAlias;
}

ExprPtr WithTriggerRows(const ExprPtr& condition, const TableDescriptor& table) {
  return ChangeWholeRowArguments(condition, [&table](const Expr& parent, Expr* row) {
    if (IsCastToOtherType(parent, table)) return;
    const std::string& column = row->args[0]->name;
    const std::string name = column.substr(0, column.find('.'));
    // A partition's row has another type, and may have another order.
    const bool is_in_tree = table.is_partitioned() || table.partition_of != 0;
    if (is_in_tree && (IsCastToComposite(parent) || IsRoutineCall(parent))) {
      AppendListMarker(name == "old" ? RowList::Row::kOld : RowList::Row::kNew, parent, row);
    } else {
      // ROW(new.*) would list the columns.
      row->name = HasRowsAsFields(parent) ? name : name + ".*";
    }
  });
}

ExprPtr WithRowLists(const ExprPtr& e, const TableDescriptor& table) {
  return ChangeWholeRowArguments(e, [&table](const Expr& parent, Expr* row) {
    if (!IsCastToOtherType(parent, table) && HasAllColumns(*row, table))
      AppendListMarker(RowList::Row::kOfTable, parent, row);
  });
}

}  // namespace steno::sql
