// StatementRunner: runs one statement within the session's transaction. It checks the rules of the
// statement's row in the statement table, and calls its handler. Thread-compatible.
#pragma once

#include "sql/session/statement_table.h"

namespace steno::sql {

class StatementRunner final : public NestedRunner {
 public:
  // All outlive it.
  StatementRunner(SessionParts parts, StatementMonitor* monitor)
      : parts_(std::move(parts)),
        state_(*std::get<SessionState*>(parts_)),
        txn_(state_.txn()),
        monitor_(*monitor),
        auditor_(*std::get<Auditor*>(parts_)) {}

  // Runs a statement of the client once, and fills its totals. If it fails, the transaction stays
  // as it is, for TxnDriver to decide.
  Task<Outcome> Run(StatementCall call);
  Task<Outcome> RunNested(const StatementCall* call) override {
    return state_.identity().is_verified() ? Dispatch(RowOf(*call), call) : VerifyAndDispatch(call);
  }

 private:
  SqlStatus CheckRules(const StatementRow& row, const StatementCall& call) const;
  Task<Outcome> Dispatch(StatementRow row, const StatementCall* call);
  Task<Outcome> DispatchAsOwner(StatementRow row, const StatementCall* call);
  Task<Outcome> VerifyAndDispatch(const StatementCall* call);
  // Checks what a statement has decided by the cached roles.
  Task<Outcome> VerifyOutcome(Outcome outcome, ResultBuffer* out);
  Task<Outcome> AuditAndDispatch(StatementRow row, const StatementCall* call);
  Task<Outcome> CheckAndDispatch(StatementRow row, const StatementCall* call);

  const SessionParts parts_;
  SessionState& state_;
  Transaction& txn_;
  StatementMonitor& monitor_;
  Auditor& auditor_;
};

}  // namespace steno::sql
