#include "sql/replication/environment.h"

#include "base/limits.h"
#include "sql/types/sqlstate.h"

namespace steno::sql {

Task<SqlStatus> CommitWithRetries(kv::Db* db, TxnStep step) {
  constexpr int64_t kBackoffNs = 2'000'000;
  for (int attempt = 1;; ++attempt) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "replication"});
    SqlStatus status = co_await step(txn.get());
    if (status.has_value()) {
      const auto committed = co_await txn->Commit();
      if (committed.has_value()) co_return status;
      status = FromKvError(committed.error());
    } else {
      co_await txn->Rollback();
    }
    const std::string& state = status.error().sqlstate;
    const bool conflict =
        state == sqlstate::kSerializationFailure || state == sqlstate::kDeadlockDetected;
    if (!conflict || attempt == kTxnRetriesMax) co_return status;
    co_await Sleep(attempt * kBackoffNs);
  }
}

Task<SqlResult<RolesPtr>> CurrentRoles(ReplicationEnv env) {
  const std::unique_ptr<kv::Txn> txn = env.db->Begin({.label = "replication", .read_only = true});
  SqlResult<RolesPtr> roles = co_await env.catalog->LoadRoles(txn.get());
  co_await txn->Rollback();
  co_return roles;
}

}  // namespace steno::sql
