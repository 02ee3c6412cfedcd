// StatementMonitor: reports a session's statements to pg_stat_statements, to the statement history,
// to the console's events and to the log of slow statements. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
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
      : state_(*state),
        services_(state->services()),
        statements_(*statements),
        auditor_(state, catalog, statements) {}

  Auditor* auditor() { return &auditor_; }

  // Returns null if the statement is not counted.
  StatementCounts* CountsOf(PreparedStatement* statement);
  void CountRun(PreparedStatement* statement, int64_t began, int64_t ended, int64_t rows);
  // CountRun and CountCall for a successful read on the fast path.
  void CountPointRead(PreparedStatement* statement, int64_t began, int64_t ended, int64_t rows);
  // Adds a call that ends now to the history. `error` is null if it succeeded. The last call of an
  // implicit transaction is held back until CountCommit or EndMessage.
  void CountCall(PreparedStatement* statement, int64_t began, int64_t rows, const SqlError* error);
  // Charges the implicit commit, which ends now, to the last call.
  void CountCommit(int64_t began, const SqlError* error);
  // A COMMIT or ROLLBACK has run: adds the transaction block, if there was one, to the history.
  void CountBlock(const SqlError* error);
  void EndMessage() { FlushHeldCall({}); }
  // The statement or its transaction has met a conflict.
  void CountRestart(PreparedStatement* statement);

  // Logs a statement of the client before it runs, if log_statement selects it.
  void LogStatement(const StatementCall& call, std::string_view tag);
  // Keeps the message's last plan and its waits for LogIfSlow.
  void NotePlan(const PlanPtr& plan, const kv::TxnCosts& before, const kv::TxnCosts& after);
  // Logs the message if it has taken log_min_duration_statement.
  void LogIfSlow(const std::string& text, int64_t began);

 private:
  struct HeldCall {
    StatementCountsPtr counts;
    FinishedCall call;
  };
  struct Block {
    StatementCountsPtr first;  // its first query or change
    int64_t began_us = 0;
    int64_t rows = 0;
    std::string sqlstate = {};  // of the error that it has not recovered from
  };

  void FlushHeldCall(std::string_view sqlstate);
  // REQUIRES: the statement has its counts.
  void AddToBlock(const PreparedStatement& statement, const FinishedCall& call);

  SessionState& state_;
  const SessionServices& services_;
  const PreparedStatements& statements_;
  Auditor auditor_;
  PlanPtr logged_plan_;
  kv::TxnCosts logged_costs_;
  std::optional<HeldCall> held_;
  std::optional<Block> block_;
};

}  // namespace steno::sql
