// Whole-row references in stored expressions. By default one prints as ROW(..) of the table's
// present columns, which has neither their names nor the columns that are added later. A list
// (stored/row_lists.h) has both. Pure.
#pragma once

#include <algorithm>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/expr.h"
#include "sql/expr/function.h"
#include "sql/parser/ast_expr.h"
#include "sql/types/errors.h"

namespace steno::sql {

inline bool IsWholeRowReference(const Expr& e) {
  return e.kind == ExprKind::kRow && !e.value.is_null() && !e.args.empty() &&
         e.args[0]->kind == ExprKind::kColumn;
}

// Whether it is the list of a stored whole row, whose last field is the marker.
bool IsRowList(const ast::RowExpr& e);

// Makes whole rows print as old.* and new.*, or as lists where a partition may have another order.
// REQUIRES: the columns' names begin with their row's.
ExprPtr WithTriggerRows(const ExprPtr& condition, const TableDescriptor& table);
// Makes the whole rows of a check or an index expression print as lists.
// REQUIRES: column ids are ordinals.
ExprPtr WithRowLists(const ExprPtr& e, const TableDescriptor& table);

// 0A000 if a built-in function reads the names that ROW(..) does not keep.
inline SqlStatus CheckNeedsNoColumnNames(const Expr& stored) {
  const auto needs_names = [](const Expr& e) {
    const bool makes_keys =
        e.kind == ExprKind::kFunction &&
        (e.type.id == TypeId::kJson || e.type.id == TypeId::kJsonb || e.function->name == "hstore");
    return makes_keys && std::ranges::any_of(e.args, [](const ExprPtr& arg) {
             // A list keeps them. It ends with its marker, which has no type.
             return IsWholeRowReference(*arg) && arg->type.id == TypeId::kRecord &&
                    arg->args.back()->type.id != TypeId::kUnknown;
           });
  };
  if (!AnyNode(stored, needs_names)) return {};
  return errors::FeatureNotSupported(
             "a check or an index cannot convert a whole row to JSON or hstore")
      .WithHint("Name the columns, or use a trigger.");
}

}  // namespace steno::sql
