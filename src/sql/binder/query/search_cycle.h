// SEARCH and CYCLE of WITH RECURSIVE: columns that tell each row's way. They stand behind those of
// the query, begin with the rows of the first term, and go on from the row of the last round that a
// row was made from. Internal to the module.
#pragma once

#include <string>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"

namespace steno::sql {

struct WayColumn {
  std::string name;
  ExprPtr first;     // over the columns of the first term
  std::string next;  // SQL over those of the second one and the way columns of the row before
  ExprList marks;    // the values of $1 and $2 in that
};

// `names`: of the columns of `first`, the plan of the first term. 42601 for columns that are not
// there.
SqlResult<std::vector<WayColumn>> WayColumnsOf(BindContext* context,
                                               const ast::CommonTableExpr& member,
                                               const std::vector<std::string>& names,
                                               const LogicalNode& first);

// Adds them to the plans of both terms. The second one reads `work_table`, which has them, at its
// top level, else 0A000.
SqlStatus AddWayColumns(BindContext* context, const ast::CommonTableExpr& member,
                        const std::vector<std::string>& names, const std::vector<WayColumn>& way,
                        int work_table, LogicalPtr* first, LogicalPtr* second);

}  // namespace steno::sql
