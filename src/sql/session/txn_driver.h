// TxnDriver: the one loop that retries a session's transaction. Both protocols run their statements
// and commits through it.
//
//   Describe, Run, Commit ─► attempt ─► conflict ─► DecideRetry ─┬─► report
//                               ▲                                │
//                               └── repeat the log ◄── restart ◄─┴── back off
//
// Thread-compatible.
#pragma once

#include <functional>
#include <optional>

#include "sql/session/run/retry_reporter.h"
#include "sql/session/statement_log.h"
#include "sql/session/statement_runner.h"

namespace steno::sql {

class TxnDriver {
 public:
  // All outlive it.
  TxnDriver(SessionState* state, StatementRunner* runner, Committer* committer,
            StatementMonitor* monitor)
      : state_(*state),
        txn_(state->txn()),
        runner_(*runner),
        committer_(*committer),
        monitor_(*monitor),
        reporter_(state) {}

  // Runs a statement of the client. A retry discards what earlier statements of an implicit
  // transaction have left in call.out, and runs them again.
  Task<Outcome> Run(StatementCall call);
  // Commits the implicit transaction. The last tag in `out` stays only if it succeeds. `out` is
  // null if the client has all results.
  Task<SqlStatus> Commit(ResultBuffer* out);
  // Calls `describe`, which reads the catalog and sends nothing.
  Task<SqlStatus> Describe(std::function<Task<SqlStatus>()> describe);

  // Whether Commit would retry after a conflict.
  bool WouldRetryCommit(const ResultBuffer& out) const;
  // The client gets the results of the implicit transaction so far, so they cannot be replaced.
  void ResultsSent();

  // For a statement that runs without it: called before, and after it has succeeded.
  void MarkRestartPoint();
  void Record(StatementCall call);

 private:
  struct Step;
  struct Replay;

  Task<Outcome> Drive(const Step* step);
  void Report(RetryPhase phase, Outcome* outcome);
  Task<Outcome> Attempt(const Step& step);
  Task<Outcome> CommitOnce(ResultBuffer* out);
  // Runs a statement of the log again. Fails if its results differ from those that the client has.
  Task<Outcome> Repeat(size_t index, ResultBuffer* out);
  RetryFacts FactsOf(FailureKind failure, RetryPhase phase, const ResultBuffer* out) const;
  // Backs off, and begins a new KV transaction. Fails if the statement is interrupted meanwhile.
  Task<SqlStatus> Restart(const Step* step, int retries);
  // Returns the error for the client.
  Task<SqlError> AbandonReplay(const Step* step, Replay replay, SqlError error);
  void DropLog();

  SessionState& state_;
  Transaction& txn_;
  StatementRunner& runner_;
  Committer& committer_;
  StatementMonitor& monitor_;
  RetryReporter reporter_;
  StatementLog log_;
  int retries_ = 0;  // since the restart point
  int replays_ = 0;  // of this transaction
};

}  // namespace steno::sql
