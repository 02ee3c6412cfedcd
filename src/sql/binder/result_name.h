// The name of a result column that has no label, after PostgreSQL's FigureColname.
#pragma once

#include <map>
#include <string>

#include "sql/parser/ast.h"

namespace steno::sql {

// The name of the one column of each scalar subquery that has been bound.
using StarNames = std::map<const ast::SubqueryExpr*, std::string>;

std::string ResultName(const ast::Expr& e, const StarNames* stars = nullptr);

// Returns true for `*`, `t.*` and `(row).*`.
bool IsStar(const ast::Expr& e);

// Where the text of an expression begins; its own position may be that of an operator in it.
int StartOf(const ast::Expr& e);

}  // namespace steno::sql
