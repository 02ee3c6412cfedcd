// Matches a key of GROUP BY, ORDER BY or DISTINCT ON with the select list. Internal to the module.
#pragma once

#include <optional>
#include <string>

#include "sql/parser/ast.h"
#include "sql/parser/ast_print.h"

namespace steno::sql {

// The item of the select list that is written like `e`. If bound twice, a subquery or an
// aggregate of a volatile function would not be equal to itself.
inline std::optional<size_t> SameItem(const ast::Select& select, size_t bound, const ast::Expr& e) {
  const std::string text = ToSql(e);
  // Saves the work for most keys.
  if (text.find('(') == std::string::npos) return std::nullopt;
  for (size_t i = 0; i < select.items.size() && i < bound; ++i) {
    // A star before it shifts the items.
    const bool star = select.items[i].expr->kind == ast::ExprKind::kColumnRef &&
                      ast::As<ast::ColumnRef>(*select.items[i].expr).star;
    if (star) break;
    if (ToSql(*select.items[i].expr) == text) return i;
  }
  return std::nullopt;
}

}  // namespace steno::sql
