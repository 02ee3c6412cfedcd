// GROUP BY with ROLLUP, CUBE and GROUPING SETS, written out as the combinations of keys to group
// by. Pure.
#pragma once

#include <vector>

#include "sql/parser/ast.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct GroupBy {
  std::vector<const ast::Expr*> keys;
  // Each the numbers of some keys. One: an ordinary GROUP BY over all of them.
  std::vector<std::vector<int>> sets;
};

bool HasGroupingSets(const ast::ExprList& items);

// 54001 beyond 4,096 combinations, 54011 for a CUBE of more than 12 keys.
SqlResult<GroupBy> ExpandGroupBy(const ast::ExprList& items);

// Returns the keys of an item that is no grouping set: (a, (b, c)) has three, ROW(a, b) is one.
// An inner list that contains a literal is one key too.
std::vector<const ast::Expr*> GroupKeysOf(const ast::Expr& e);

}  // namespace steno::sql
