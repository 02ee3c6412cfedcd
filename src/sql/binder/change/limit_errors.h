// Finds what errors may tell the session's user of the rows that a statement writes
// (sql/plan/told_columns.h). Internal to the module and the planner.
#pragma once

#include <cstdint>
#include <set>

#include "sql/binder/bind_context.h"
#include "sql/catalog/catalog_view.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// Adds it to the rules of the table's rows. `given`: the columns, by id, that the statement gives
// values.
SqlStatus LimitErrors(CatalogView* view, const TablePtr& table, const std::set<uint32_t>& given,
                      RowRules* rules);
// The same for every change in the plan, when all uses are noted.
SqlStatus LimitErrors(const BindContext& context, LogicalNode* plan);

}  // namespace steno::sql
