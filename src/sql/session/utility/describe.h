// The parameters and columns of statements, as the protocol's Describe tells them.
#pragma once

#include <optional>
#include <vector>

#include "sql/session/plans/session_planner.h"
#include "sql/session/run/statement_call.h"

namespace steno::sql {

// Describes a statement of Parse, and plans it if it has a plan.
Task<SqlStatus> DescribePrepared(PreparedStatement* statement, SessionPlanner* planner,
                                 const PreparedStatements* statements, Portals* portals);
// Returns the columns that follow from the statement's text; none if it has a plan or no rows.
std::vector<ResultColumn> FixedColumnsOf(const ast::Statement& statement);
std::vector<ResultColumn> RangeColumns(const ast::ShowRangesStatement& show);
// Returns what an EXECUTE or FETCH would return now. Returns nullopt for other statements, and if
// the name is unknown, which the statement reports when it runs.
std::optional<std::vector<ResultColumn>> NamedColumnsOf(const ast::Statement& statement,
                                                        const PreparedStatements& statements,
                                                        Portals* portals);
// Fails with 0A000 if the call's portal was described with other columns.
SqlStatus CheckDescribed(const StatementCall& call, const std::vector<ResultColumn>& columns);

}  // namespace steno::sql
