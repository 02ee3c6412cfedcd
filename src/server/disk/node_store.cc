#include "server/disk/node_store.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/range/state.h"
#include "kv/storage/file.h"
#include "server/budget/machine_budget.h"
#include "server/disk/replaced_store.h"

namespace steno::server {
namespace {

// What a range keeps beside its rows: replicas cannot begin without it.
absl::Status CheckLocalState(const storage::Engine& engine) {
  const auto iter = engine.NewIterator(storage::Cf::kLocal, {});
  for (iter->Seek(""); iter->Valid(); iter->Next()) {
  }
  return iter->status();
}

absl::Status OpenLog(const NodeStoreOptions& options, NodeStore* store) {
  ASSIGN_OR_RETURN(store->log, storage::RaftLog::Open(
                                   storage::PosixFileSystem(), options.dir + "/raft",
                                   {.store_seed = options.log_seed,
                                    .cache_bytes = static_cast<uint64_t>(options.memory.log_cache),
                                    .clock = options.clock,
                                    .sync_ns = options.log_sync_ns}));
  return absl::OkStatus();
}

absl::Status OpenEngine(const NodeStoreOptions& options, NodeStore* store) {
  ASSIGN_OR_RETURN(store->engine, storage::RocksEngine::Open(
                                      {.dir = options.dir + "/state",
                                       .cache_bytes = options.memory.block_cache,
                                       .memtable_bytes = options.memory.memtables,
                                       .long_keys_bytes = options.memory.total / 4,
                                       .background_threads = BackgroundJobsOf(CpusOfMachine()),
                                       .files_max = options.files_max}));
  return CheckLocalState(*store->engine);
}

}  // namespace

absl::StatusOr<NodeStore> OpenNodeStore(const NodeStoreOptions& options) {
  NodeStore store;
  RETURN_IF_ERROR(OpenEngine(options, &store));
  RETURN_IF_ERROR(OpenLog(options, &store));
  // A replica logs its term before it gets any state. A log that was emptied or overwritten would
  // otherwise pass for one with a torn tail, and the node would forget its votes and its writes.
  if (store.log->Ranges().empty() && !range::RangesIn(*store.engine).empty()) {
    return absl::DataLossError("the store has data, but its Raft log has no valid record");
  }
  RETURN_IF_ERROR(store::CheckStore(*store.engine, *store.log));
  return store;
}

absl::StatusOr<NodeStore> EmptyNodeStore(const NodeStoreOptions& options,
                                         const store::ReplicaIds& ids) {
  LOG_WARN("server: the store was damaged, its data comes from other nodes ranges={}", ids.size());
  ReplacedStore files(storage::PosixFileSystem(), options.dir);
  NodeStore store;
  RETURN_IF_ERROR(files.RemoveState());
  RETURN_IF_ERROR(OpenEngine(options, &store));
  absl::Status opened = OpenLog(options, &store);
  if (absl::IsDataLoss(opened)) {
    RETURN_IF_ERROR(files.RemoveLog());
    opened = OpenLog(options, &store);
  }
  RETURN_IF_ERROR(opened);
  RETURN_IF_ERROR(store::EmptyStore(store.engine.get(), store.log.get(), ids));
  RETURN_IF_ERROR(files.Unmark());
  return store;
}

absl::StatusOr<NodeStore> StandInForStore(raft::ReplicaId lost) {
  NodeStore store;
  store.lost_replica = lost;
  store.memory_disk = std::make_unique<storage::MemoryDisk>();
  store.memory_files = std::make_unique<storage::MemFileSystem>();
  ASSIGN_OR_RETURN(store.engine, storage::RocksEngine::Open({.dir = "/state",
                                                             .memory_disk = store.memory_disk.get(),
                                                             .cache_bytes = 1 << 20}));
  ASSIGN_OR_RETURN(store.log, storage::RaftLog::Open(store.memory_files.get(), "/raft",
                                                     {.segment_bytes = 1 << 20}));
  return store;
}

// Opening would make what is missing anew, empty: a node that had forgotten its votes and its data.
absl::Status CheckComplete(const std::string& dir, uint64_t node_id) {
  for (const char* part : {"/raft", "/state"}) {
    const auto files = storage::PosixFileSystem()->List(dir + part);
    if (files.ok() && !files->empty()) continue;
    return absl::DataLossError(absl::StrCat(
        "the store ", dir, " belongs to node ", node_id, ", but ", dir, part,
        " is missing or empty: the node would come back without its memory. Check what is mounted "
        "there. If it is lost, remove the whole directory: started with an empty store and the "
        "same --join, the node joins as a new one, and takes the lost one's place"));
  }
  return absl::OkStatus();
}

absl::Status ExplainDamage(const absl::Status& status, const std::string& dir) {
  if (!absl::IsDataLoss(status)) return status;
  return absl::DataLossError(
      absl::StrCat(status.message(),
                   ". Data is lost on this disk. If other nodes have it, remove the whole "
                   "directory ",
                   dir,
                   ": started with an empty store and the same --join, the node joins as a "
                   "new one, and takes the lost one's place. If none has, go back to a backup"));
}

}  // namespace steno::server
