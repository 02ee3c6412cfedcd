// Literals of regclass and its kin, such as 'mood'::regtype. Pure.
#pragma once

#include "sql/expr/expr.h"

namespace steno::sql {

// Whether `e` is a literal whose name has not been looked up. It is the cast of a text constant
// with Expr::flag; without the flag it was written as 'mood'::text::regtype.
inline bool IsObjectLiteral(const Expr& e) {
  return e.kind == ExprKind::kCast && IsReg(e.type.id) && IsConstant(*e.args[0]) && e.args[0]->flag;
}

}  // namespace steno::sql
