// Whole-row references in stored expressions. By default one prints as ROW(..) of the table's
// present columns, which has neither their names nor the columns that are added later. Pure.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/expr.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/errors.h"

namespace steno::sql {

inline bool IsWholeRowReference(const Expr& e) {
  return e.kind == ExprKind::kRow && !e.value.is_null() && !e.args.empty() &&
         e.args[0]->kind == ExprKind::kColumn;
}

// Returns how a trigger's condition stores `row` as an argument of `parent`; empty: as ROW(..).
inline std::string TriggerRowText(const Expr& parent, const Expr& row,
                                  const TableDescriptor& table) {
  // A partition's row has another type, and may have another order.
  const bool converts = parent.kind == ExprKind::kCast && IsComposite(parent.type.id) &&
                        (table.is_partitioned() ||
                         RelationOfRowType(static_cast<uint32_t>(parent.type.id)) != table.id);
  if (converts || (IsRoutineCall(parent) && table.is_partitioned())) return "";
  const std::string& column = row.args[0]->name;
  // ROW(new.*) would list the columns.
  const bool is_field = parent.kind == ExprKind::kRow || parent.kind == ExprKind::kRowCompare;
  return column.substr(0, column.find('.')) + (is_field ? "" : ".*");
}

// Makes whole rows print as old.* and new.*. REQUIRES: the columns' names begin with their row's.
inline ExprPtr WithTriggerRows(const ExprPtr& condition, const TableDescriptor& table) {
  return Rewrite(condition, [&table](const ExprPtr& node) -> ExprPtr {
    auto parent = std::make_shared<Expr>(*node);
    for (ExprPtr& arg : parent->args) {
      if (!IsWholeRowReference(*arg)) continue;
      auto row = std::make_shared<Expr>(*arg);
      row->name = TriggerRowText(*node, *arg, table);
      arg = std::move(row);
    }
    return parent;
  });
}

// 0A000 if a built-in function reads the names that ROW(..) does not keep.
inline SqlStatus CheckNeedsNoColumnNames(const Expr& stored) {
  const auto needs_names = [](const Expr& e) {
    const bool makes_keys =
        e.kind == ExprKind::kFunction &&
        (e.type.id == TypeId::kJson || e.type.id == TypeId::kJsonb || e.function->name == "hstore");
    return makes_keys && std::ranges::any_of(e.args, [](const ExprPtr& arg) {
             return IsWholeRowReference(*arg) && arg->type.id == TypeId::kRecord;
           });
  };
  if (!AnyNode(stored, needs_names)) return {};
  return errors::FeatureNotSupported(
             "a check or an index cannot convert a whole row to JSON or hstore")
      .WithHint("Name the columns, or use a trigger.");
}

}  // namespace steno::sql
