#include "sql/replication/environment.h"

#include "sql/catalog/sql_retries.h"
#include "sql/types/sqlstate.h"

namespace steno::sql {

Task<SqlStatus> CommitWithRetries(kv::Db* db, TxnStep step) {
  for (kv::TxnRetries retries;;) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "replication"});
    SqlStatus status = co_await step(txn.get());
    if (status.has_value()) {
      const auto committed = co_await txn->Commit();
      if (committed.has_value()) co_return status;
      status = FromKvError(committed.error());
    } else {
      co_await txn->Rollback();
    }
    if (!co_await retries.After(RetryKindOf(status.error()))) co_return status;
  }
}

Task<SqlResult<RolesPtr>> CurrentRoles(ReplicationEnv env) {
  const std::unique_ptr<kv::Txn> txn = env.db->Begin({.label = "replication", .read_only = true});
  SqlResult<RolesPtr> roles = co_await env.catalog->LoadRoles(txn.get());
  co_await txn->Rollback();
  co_return roles;
}

}  // namespace steno::sql
