// kv::TxnRetries for work that fails with a SqlError.
#pragma once

#include "kv/api/txn_retries.h"
#include "sql/types/sql_error.h"
#include "sql/types/sqlstate.h"

namespace steno::sql {

// Returns kRetry for 40001 and 40P01, and otherwise a kind that is never retried.
inline kv::ErrorKind RetryKindOf(const SqlError& error) {
  const bool conflict = error.sqlstate == sqlstate::kSerializationFailure ||
                        error.sqlstate == sqlstate::kDeadlockDetected;
  return conflict ? kv::ErrorKind::kRetry : kv::ErrorKind::kInternal;
}

}  // namespace steno::sql
