#pragma once

#include <cstdint>
#include <string>

#include "base/memory_pool.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/limits.h"
#include "kv/api/txn.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno {
class BackgroundBudget;
}
namespace steno::coord {
struct Coordination;
}
namespace steno::sql {

class Activities;
class AdvisoryLocks;
class Catalog;
class ClusterView;
class DeadlockWatch;
class Sequences;
class DroppedRows;
class RetryWatch;
class RowIds;
class TableLocks;
class PlanCache;
class SpillSpace;
class SourceConnector;
class StatementStats;
class Statistics;
class SharedNotifications;
class VectorIndexes;

// The unit of the sizes at which a statement locks its table instead of rows (LargeChange).
inline constexpr int64_t kLargeChangeRows = kTxnLocksMax / 10;

// What the sessions of a node share. All outlive them.
struct SessionServices {
  // A statement's interrupt ends its waits for this one: see InterruptibleDb.
  kv::Db* db = nullptr;
  // Only for a session's own transaction and point reads, which handle interrupts themselves.
  kv::Db* direct_db = nullptr;
  Catalog* catalog = nullptr;
  Executor* executor = nullptr;
  // For lease renewals, which must not wait behind statements. It runs no SQL.
  Executor* control_executor = nullptr;
  // Holds what sessions leave behind: KV operations that were given up, clean-up.
  TaskScope* scope = nullptr;
  RowIds* row_ids = nullptr;
  Sequences* sequences = nullptr;
  const DroppedRows* dropped_rows = nullptr;
  AdvisoryLocks* advisory_locks = nullptr;
  // Null: this node coordinates nothing.
  coord::Coordination* coordination = nullptr;
  Activities* activities = nullptr;
  Statistics* statistics = nullptr;
  PlanCache* plan_cache = nullptr;
  StatementStats* statement_stats = nullptr;
  RetryWatch* retry_watch = nullptr;
  TableLocks* table_locks = nullptr;
  SharedNotifications* notifications = nullptr;
  ClusterView* cluster_view = nullptr;
  DeadlockWatch* deadlock_watch = nullptr;
  VectorIndexes* vector_indexes = nullptr;
  // For statements and what transactions buffer; null: no limit.
  MemoryPool* memory = nullptr;
  // For rows that statements have no memory for; null: those fail.
  SpillSpace* spill = nullptr;
  // For index builds and low-priority statements; null: they run at full speed.
  BackgroundBudget* background = nullptr;
  // Null: they have their defaults.
  kv::ClusterSettings* cluster_settings = nullptr;
  // See ReplicationEnv.
  SourceConnector* sources = nullptr;
  uint64_t system_id = 0;
  std::string region = {};  // of this node
  int64_t large_change_rows = kLargeChangeRows;
  int64_t txn_locks_max = kTxnLocksMax;  // the KV layer's limit, for LargeChange
};

struct ReplicationEnv;  // sql/replication/environment.h
ReplicationEnv ReplicationEnvOf(const SessionServices& services);

}  // namespace steno::sql
