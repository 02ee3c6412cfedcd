// Matches a key of GROUP BY, ORDER BY or DISTINCT ON with the select list. Internal to the module.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sql/parser/ast.h"
#include "sql/parser/ast_print.h"

namespace steno::sql {

// The item of the select list that is written like `e`. If bound twice, a subquery or an
// aggregate of a volatile function would not be equal to itself. `written` has the items by their
// position in the result, without those of stars.
inline std::optional<size_t> SameItem(const std::map<size_t, const ast::Expr*>& written,
                                      const ast::Expr& e) {
  const std::string text = ToSql(e);
  // Saves the work for most keys.
  if (text.find('(') == std::string::npos) return std::nullopt;
  for (const auto& [position, item] : written) {
    if (ToSql(*item) == text) return position;
  }
  return std::nullopt;
}

}  // namespace steno::sql
