// The keys that a cursor carries along for WHERE CURRENT OF.
#pragma once

#include "sql/binder/query_binder.h"

namespace steno::sql {

// Appends the keys of the tables in FROM to a select list, with empty names. In a self-join, only
// those that are locked.
void AddRowKeys(const BindContext& context, const BoundFrom& from,
                const std::vector<LogicalLock::Target>& locks, ExprList* items,
                std::vector<std::string>* names);

// Names what keeps a result row from standing for one row of each table; null if nothing does.
const char* CombiningClause(const ast::Select& select, const Pending& pending);

}  // namespace steno::sql
