// ServerInspector: asks the cluster's nodes about their sessions, locks and tables, for statements
// that show them, and signals other sessions. Thread-compatible.
#pragma once

#include <cstdint>

#include "sql/expr/server_view.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

class ServerInspector {
 public:
  // `state` outlives it.
  explicit ServerInspector(SessionState* state)
      : state_(*state), services_(state->services()), txn_(state->txn()) {}

  // Fills view() with what a plan's server_topics name.
  Task<SqlStatus> Refresh(ServerTopics topics);
  const ServerView& view() const { return view_; }
  // Frees the part of view() that is charged to --sql-memory, once the transaction has ended.
  void ReleaseHistory() { view_.statement_history = nullptr; }
  // FunctionHost::SignalBackend, for a session in view().
  SqlResult<bool> SignalBackend(int32_t process_id, bool terminates);
  // SchemaContext::count_sessions.
  Task<SqlResult<int64_t>> CountSessionsIn(DescriptorId database, bool end);

 private:
  Task<SqlStatus> AskNodes(ServerTopics topics);
  Task<SqlStatus> ReadStatementHistory();
  // Finds ServerView::settled_before, and lets the statement see what has committed before it.
  Task<SqlStatus> FindSettledTransactions();
  // 42501 if the user may not cancel or terminate that session.
  SqlStatus CheckMaySignal(const BackendInfo& target, bool terminates) const;

  SessionState& state_;
  const SessionServices& services_;
  Transaction& txn_;
  ServerView view_;
};

}  // namespace steno::sql
