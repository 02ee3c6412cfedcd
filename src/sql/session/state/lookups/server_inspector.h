// Asks the cluster's nodes about their sessions, locks and tables, for statements that show them,
// and signals other sessions. In all functions, `state` outlives the task.
#pragma once

#include <cstdint>

#include "sql/expr/server_view.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

// Returns a view of the topics. Sizes are those of the tables in SessionState::names().
Task<SqlResult<ServerView>> InspectServers(SessionState* state, ServerTopics topics);
// FunctionHost::SignalBackend.
SqlResult<bool> SignalSession(SessionState* state, const BackendInfo& target, bool terminates);
// SchemaContext::count_sessions.
Task<SqlResult<int64_t>> CountSessionsIn(SessionState* state, DescriptorId database, bool end);

}  // namespace steno::sql
