// The domain of an item of a select list. Expressions know only base types. Pure.
#pragma once

#include <string>

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// In both, `written` is null for a column of `*`.
// Whether the item is a column with the domain that it has already.
bool IsUnchangedColumn(const BindContext& context, const ast::Expr* written, const Expr& bound);
// Adds the column that a projection computes for the item.
ColumnId AddItemColumn(BindContext* context, const ast::Expr* written, const Expr& bound,
                       const std::string& name);

}  // namespace steno::sql
