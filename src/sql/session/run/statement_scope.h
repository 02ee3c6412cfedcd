#pragma once

#include "sql/session/run/statement_call.h"
#include "sql/session/run/statement_monitor.h"

namespace steno::sql {

// Starts and ends one attempt at a statement of the client, on the general path and on the fast
// path alike.
class StatementScope {
 public:
  // The pointers outlive it. `call` has its totals.
  StatementScope(SessionState* state, StatementMonitor* monitor, const StatementCall* call,
                 int64_t began)
      : state_(*state), monitor_(*monitor), call_(*call), notices_(&state->notices(), call->out) {
    state_.set_statement_micros(began);
    *call_.totals = {};
  }

  void Fail() {
    if (state_.txn().CanRestart()) monitor_.CountRestart(call_.statement.get());
  }

  // The client may rely on the results from now on. That holds for a suspended portal too.
  void Succeed(int64_t ended) {
    monitor_.CountRun(call_.statement.get(), state_.statement_micros(), ended, call_.totals->rows);
    NoteAnswered();
  }

  // Succeed on the fast path, where this attempt is the whole call.
  void SucceedAsPointRead(int64_t ended) {
    monitor_.CountPointRead(call_.statement.get(), state_.statement_micros(), ended,
                            call_.totals->rows);
    NoteAnswered();
  }

 private:
  void NoteAnswered() {
    Transaction& txn = state_.txn();
    if (txn.state() == Transaction::State::kIdle) return;
    if (SessionTxn* const kv = txn.kv()) kv->RelyOnGuards();
    txn.CountStatement();
  }

  SessionState& state_;
  StatementMonitor& monitor_;
  const StatementCall& call_;
  const Notices::ToClient notices_;
};

}  // namespace steno::sql
