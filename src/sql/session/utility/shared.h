// What several handlers share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sql/session/run/statement_call.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

// Whether the statement has an implicit transaction to itself, as far as its message shows.
inline bool IsOutsideBlock(const StatementCall& call, const Transaction& txn) {
  return call.alone && !txn.is_explicit();
}
// Warns, and returns true, if the statement is outside a block, where it has no lasting effect.
bool WarnOutsideBlock(std::string_view statement, const StatementCall& call, SessionState* state);
// Sends the rows of SHOW, EXPLAIN or CHECK.
Task<SqlStatus> SendTexts(const StatementCall* call, std::vector<std::vector<std::string>> rows);

// Applies the modes of BEGIN or SET TRANSACTION.
Task<SqlStatus> ApplyModes(const ast::TransactionModes* modes, SessionState* state);
// Returns the value of a SET as one text.
SqlResult<std::string> TextOfSetting(const ast::SetStatement& set, const Settings& settings);

}  // namespace steno::sql
