// Decides what follows a failure that another attempt may avoid. A client must never notice an
// attempt: it must not see results of two of them, nor an effect twice.
//
//   retry the statement     its writes are undone, and it runs in a new view or with a new plan
//   retry the transaction   the client has seen nothing since the restart point, so the statements
//                           since then run in a new KV transaction, and replace their results
//   replay                  the client has seen the results of a block's statements, so they run in
//                           a new KV transaction and must return the same
#pragma once

#include <cstdint>

namespace steno::sql {

// Each retry after a change of rows has locked more of them, so it makes progress.
inline constexpr int kRowRetriesMax = 99;
inline constexpr int kReplansMax = 9;
inline constexpr int kReplaysMax = 10;

enum class FailureKind : uint8_t {
  kOther,        // another attempt would fail too, or the outcome is unknown
  kConflict,     // a new transaction may succeed
  kStalePlan,    // the schema has changed since the statement was planned
  kChangedRows,  // READ COMMITTED: rows have changed since the statement's view began
};

// A failed commit also rolls back what came before the KV transaction, such as SET.
enum class RetryPhase : uint8_t { kStatement, kCommit };

// What the statements in the session's log do again if they are repeated.
enum class LogCoverage : uint8_t { kNothing, kKvTransaction, kTransaction };

struct RetryFacts {
  FailureKind failure = FailureKind::kOther;
  RetryPhase phase = RetryPhase::kStatement;

  // The failed statement.
  bool can_undo_statement = false;
  bool statement_results_sent = false;
  int statement_retries = 0;

  // Its transaction.
  LogCoverage coverage = LogCoverage::kNothing;
  bool log_is_answered = false;  // the client has the results of the log's statements
  bool results_sent = false;     // any, since the restart point
  bool irreversible = false;     // Transaction::irreversible
  bool has_savepoints = false;
  bool interrupted = false;
  int transaction_retries = 0;
  int replays = 0;
};

enum class RetryDecision : uint8_t { kReport, kRetryStatement, kRetryTransaction, kReplay };

RetryDecision DecideRetry(const RetryFacts& facts);

// Returns the upper bound of the pause after so many retries.
int64_t BackoffBoundNs(int retries);

}  // namespace steno::sql
