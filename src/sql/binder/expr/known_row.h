// Finds the fields of a row-valued expression without evaluating it.
#pragma once

#include <cstddef>
#include <string>

#include "sql/expr/expr.h"

namespace steno::sql {

// The function behind json_populate_record and its siblings.
inline constexpr char kJsonRows[] = "steno_json_rows";

// Returns the row constructor that an expression yields, or null if only its value has the fields.
const Expr* RowOf(const Expr& e);
// Whether it makes a row of the columns of a table or of a query.
bool IsWholeRow(const Expr& e);

inline bool IsWholeRowReference(const Expr& e) {
  return e.kind == ExprKind::kRow && !e.value.is_null() && !e.args.empty() &&
         e.args[0]->kind == ExprKind::kColumn;
}

std::string FieldName(const Expr& row, size_t i);

// Field `i` of the row.
ExprPtr FieldNode(const ExprPtr& row, size_t i, const std::string& name, const DeclaredType& type,
                  int position);
// For comparisons: only some stored whole rows have the names of their columns.
ExprPtr WithoutFieldNames(const ExprPtr& e);

}  // namespace steno::sql
