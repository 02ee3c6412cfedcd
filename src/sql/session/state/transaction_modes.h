// The isolation level, the access mode and the time of a transaction are fixed by its first query.
// Every way to change one of them is checked here.
#pragma once

#include <string_view>

#include "sql/session/state/session_state.h"

namespace steno::sql {

// Whether a statement has used the KV transaction, so that another kind cannot replace it.
bool HasQueried(SessionState* state);

// For SET and RESET. 25001 if the setting is a mode that cannot take this value any more.
SqlStatus CheckModeChange(std::string_view name, std::string_view value, SessionState* state);
// The same for set_config() and a function's SET clause, which are part of a query.
SqlStatus CheckModeChangeInQuery(std::string_view name, std::string_view value,
                                 const SessionState& state);

// As Transaction::ReadAsOf, but also fails within a running query.
Task<SqlStatus> SetTransactionTime(kv::Timestamp at, SessionState* state);

}  // namespace steno::sql
