// Connects a session to sql/replication.
#pragma once

#include <memory>
#include <string>

#include "sql/session/session.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

// `session` runs the SQL that replication commands need. Both outlive the result.
std::shared_ptr<ReplicationSession> NewReplicationSession(SessionState* state, Session* session);
// Runs a text for which IsReplicationCommand holds.
Task<SqlStatus> RunReplicationCommand(std::string text, ResultSink* sink, SessionState* state);

}  // namespace steno::sql
