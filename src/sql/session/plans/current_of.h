// WHERE CURRENT OF: UPDATE and DELETE of the row that a cursor is on, as the same statement with a
// condition on the row's key.
#pragma once

#include <string>
#include <vector>

#include "sql/parser/parser.h"
#include "sql/plan/physical.h"
#include "sql/types/batch.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// The cursor that the statement names; null: none.
const std::string* CursorOf(const ast::Statement& statement);

// `plan` and `row` are the cursor's; the row is empty where it is on none. The primary key has to
// be among its columns: 0A000. 24000.
SqlResult<std::vector<ParsedStatement>> WithCurrentRow(const ast::Statement& statement,
                                                       const PlannedStatement& plan,
                                                       const Batch& row,
                                                       const FormatSettings& settings);

}  // namespace steno::sql
