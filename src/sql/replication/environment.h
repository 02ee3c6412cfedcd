// What logical replication uses of its node, and short transactions on its records.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "base/memory_pool.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/replication/use_lease.h"

namespace steno::sql {

class SourceConnector;  // source.h
class TableLocks;       // sql/services/table_locks.h

// Everything outlives its users.
struct ReplicationEnv {
  kv::Db* db = nullptr;
  Catalog* catalog = nullptr;
  Executor* executor = nullptr;
  Executor* control_executor = nullptr;           // for lease renewals
  TaskScope* scope = nullptr;                     // for work that may outlive a session
  MemoryPool* memory = nullptr;                   // null: no limit
  const kv::ClusterSettings* settings = nullptr;  // null: the defaults
  SourceConnector* sources = nullptr;             // null: this node cannot subscribe
  uint64_t system_id = 0;                         // of the cluster
  TableLocks* table_locks = nullptr;              // null: schema changes do not wait for writers

  int64_t now_us() const { return db->Now().wall_us(); }
  int64_t slot_retention_us() const {
    return 1000 * (settings == nullptr ? kv::kSlotRetention.default_value
                                       : settings->Get(kv::kSlotRetention));
  }
};

// Waits for so many microseconds. Fails if the statement is cancelled, also for 0.
using PauseFunction = std::function<Task<SqlStatus>(int64_t)>;

using TxnStep = std::function<Task<SqlStatus>(kv::Txn*)>;
// Runs `step` in a new transaction and commits it. Retries after conflicts.
Task<SqlStatus> CommitWithRetries(kv::Db* db, TxnStep step);
// Reads the roles in a transaction of its own.
Task<SqlResult<RolesPtr>> CurrentRoles(ReplicationEnv env);

}  // namespace steno::sql
