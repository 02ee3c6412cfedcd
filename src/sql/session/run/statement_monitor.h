// StatementMonitor: reports a session's statements to pg_stat_statements, to the console's events
// and to the log of slow statements. Thread-compatible.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "sql/session/plans/prepared_statement.h"
#include "sql/session/run/auditor.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

class StatementMonitor {
 public:
  // The arguments outlive it.
  StatementMonitor(SessionState* state, SessionCatalog* catalog,
                   const PreparedStatements* statements)
      : state_(*state), services_(state->services()), auditor_(state, catalog, statements) {}

  Auditor* auditor() { return &auditor_; }

  // Returns null if the statement is not counted.
  StatementCounts* CountsOf(PreparedStatement* statement);
  void CountRun(PreparedStatement* statement, int64_t began, int64_t ended, int64_t rows);
  // The statement or its transaction has met a conflict.
  void CountRestart(PreparedStatement* statement);

  // Keeps the message's last plan and its waits for LogIfSlow.
  void NotePlan(const PlanPtr& plan, const kv::TxnCosts& before, const kv::TxnCosts& after);
  // Logs the message if it has taken log_min_duration_statement.
  void LogIfSlow(const std::string& text, int64_t began);

 private:
  SessionState& state_;
  const SessionServices& services_;
  Auditor auditor_;
  PlanPtr logged_plan_;
  kv::TxnCosts logged_costs_;
};

}  // namespace steno::sql
