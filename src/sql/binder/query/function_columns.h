// What is computed from the columns of a function in FROM. Internal to the module.
#pragma once

#include <string>
#include <vector>

#include "sql/binder/query_binder.h"

namespace steno::sql {

// Makes the plan check the domains of the fields in those of the columns that are composite.
SqlStatus CheckFieldsOfColumns(BindContext* context, const std::vector<ColumnId>& columns,
                               LogicalPtr* plan);

// If the first column, which is the value of `call`, is a row with known fields, replaces it by
// these. Returns whether it has done so.
SqlResult<bool> ExpandRowColumn(BindContext* context, const ExprBinder& binder, const Expr& call,
                                const std::string& alias, BoundQuery* rows);

}  // namespace steno::sql
