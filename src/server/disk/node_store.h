// NodeStore: what a node keeps in its store's directory, open.
//
//   directory ─► OpenNodeStore ─► engine and log, that belong together
//                     │ DataLoss
//                     └─► StandInForStore: empty ones in memory. The node takes clients, tells its
//                         peers, and waits to be given another replica (replaced_store.h).
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "kv/raft/types.h"
#include "kv/storage/mem_file_system.h"
#include "kv/storage/raft_log.h"
#include "kv/storage/rocks_engine.h"
#include "kv/store/store.h"
#include "server/budget/machine_budget.h"

namespace steno::server {

struct NodeStore {
  // Set where the others are in memory.
  std::unique_ptr<storage::MemoryDisk> memory_disk;
  std::unique_ptr<storage::MemFileSystem> memory_files;
  std::unique_ptr<storage::RocksEngine> engine;
  std::unique_ptr<storage::RaftLog> log;
  // See store::StoreOptions.
  raft::ReplicaId lost_replica;
};

struct NodeStoreOptions {
  std::string dir;
  // See storage::RaftLog::Options.
  uint64_t log_seed = 0;
  MemoryBudget memory;
  int files_max = 0;
  const Clock* clock = nullptr;
  metrics::Histogram* log_sync_ns = nullptr;
};

// DataLoss: a part of it is damaged, or misses what the other says there was. What is missing
// altogether is made, empty: see CheckComplete.
absl::StatusOr<NodeStore> OpenNodeStore(const NodeStoreOptions& options);
// Opens it as the store of these replicas, which have no data yet: see ReplacedStore.
absl::StatusOr<NodeStore> EmptyNodeStore(const NodeStoreOptions& options,
                                         const store::ReplicaIds& ids);
absl::StatusOr<NodeStore> StandInForStore(raft::ReplicaId lost);

// DataLoss: a store that has belonged to a node lacks its engine or its log.
absl::Status CheckComplete(const std::string& dir, uint64_t node_id);
// `status`, and what whoever runs the node can do about it.
absl::Status ExplainDamage(const absl::Status& status, const std::string& dir);

}  // namespace steno::server
