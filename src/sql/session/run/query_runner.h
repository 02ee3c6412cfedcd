// QueryRunner: runs statements that have a plan. It retries one within its transaction if the
// schema has changed since it was planned, or at READ COMMITTED if its rows have.
// Thread-compatible.
#pragma once

#include <memory>
#include <vector>

#include "sql/session/plans/session_planner.h"
#include "sql/session/run/auditor.h"
#include "sql/session/run/statement_call.h"
#include "sql/session/run/statement_monitor.h"

namespace steno::sql {

class QueryRunner {
 public:
  // All outlive it.
  QueryRunner(SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
              Portals* portals, StatementMonitor* monitor, Auditor* auditor)
      : state_(*state),
        services_(state->services()),
        txn_(state->txn()),
        catalog_(*catalog),
        planner_(*planner),
        portals_(*portals),
        monitor_(*monitor),
        auditor_(*auditor) {}

  // Sends the rows, and the tag unless the portal is suspended.
  Task<Outcome> Run(const StatementCall* call) {
    if (call->portal != nullptr && (call->portal->ended || call->portal->execution != nullptr)) {
      return Resume(call);
    }
    return call->statement->shared == nullptr ? RunWithRetries(call) : RunCached(call);
  }
  // Opens a plan for a caller that takes its rows itself. `actuals`, if not null, gets what the
  // operators do. `reader`, if not null, reads the rows instead of the session's transaction.
  Task<SqlResult<std::unique_ptr<Execution>>> Open(PlanPtr plan, std::vector<Datum> parameters,
                                                   PlanActuals* actuals = nullptr,
                                                   kv::Txn* reader = nullptr);

 private:
  Task<Outcome> RunWithRetries(const StatementCall* call);
  void ForgetStalePlan(PreparedStatement* statement, const PlannedStatement& plan,
                       const kv::Key& guard);
  // One attempt, with the check of its guards.
  Task<Outcome> Execute(const StatementCall* call, PlanPtr plan, std::vector<Datum> parameters);
  // Continues a portal that has begun.
  Task<Outcome> Resume(const StatementCall* call);
  Task<Outcome> Drain(Execution* execution, const StatementCall* call,
                      const StatementSnapshot* snapshot);
  // Lets a small change that is a whole transaction rely on a retry, or commit at its leaseholder.
  void AllowEarlyCommit(const StatementCall& call, Execution* execution);
  // For a statement of the plan cache.
  Task<Outcome> RunCached(const StatementCall* cached);
  // Parses the text of such a statement with its literals, and runs that.
  Task<Outcome> RunAsWritten(StatementCall* call);

  SessionState& state_;
  const SessionServices& services_;
  Transaction& txn_;
  SessionCatalog& catalog_;
  SessionPlanner& planner_;
  Portals& portals_;
  StatementMonitor& monitor_;
  Auditor& auditor_;
};

}  // namespace steno::sql
