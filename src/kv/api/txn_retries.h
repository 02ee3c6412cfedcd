// Retries of the transactions that a node runs for itself: sequences, locks, leases, slots.
// A session's transactions have rules of their own (sql/session/retry).
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "kv/api/limits.h"
#include "kv/api/txn.h"

namespace steno::kv {

struct RetryOptions {
  // Whether to retry if the commit may have succeeded. Set it only if committing twice is harmless,
  // or the next attempt finds out.
  bool repeats_ambiguous = false;
  int retries_max = kTxnRetriesMax;
};

// Whether a new transaction may succeed where one has failed so, without having had any effect.
bool IsConflict(ErrorKind kind);

// Counts the retries of one piece of work. Thread-compatible.
class TxnRetries {
 public:
  explicit TxnRetries(RetryOptions options = {}) : options_(options) {}

  // Returns false if the failure is to be reported. Otherwise backs off, but for the first retry.
  Task<bool> After(ErrorKind failure);

 private:
  const RetryOptions options_;
  int retries_ = 0;
};

// Calls `attempt`, which runs a whole transaction, until it succeeds or may not be retried.
template <typename T>
Task<KvResult<T>> RetryTxn(RetryOptions options, std::function<Task<KvResult<T>>()> attempt) {
  for (TxnRetries retries(options);;) {
    KvResult<T> result = co_await attempt();
    if (result.has_value() || !co_await retries.After(result.error().kind)) co_return result;
  }
}

// Calls `body` in a new transaction and commits that, with retries. Returns the last body's result.
template <typename T>
Task<KvResult<T>> RunInTxn(Db* db, TxnOptions txn_options, RetryOptions options,
                           std::function<Task<KvResult<T>>(Txn*)> body) {
  for (TxnRetries retries(options);;) {
    const std::unique_ptr<Txn> txn = db->Begin(txn_options);
    KvResult<T> result = co_await body(txn.get());
    if (!result.has_value()) {
      co_await txn->Rollback();
    } else if (const KvResult<Timestamp> committed = co_await txn->Commit();
               !committed.has_value()) {
      result = committed.error();
    }
    if (result.has_value() || !co_await retries.After(result.error().kind)) co_return result;
  }
}

}  // namespace steno::kv
