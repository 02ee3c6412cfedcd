// VectorIndexes: what a node remembers of its indexes of vectors. It caches their centroids, and
// hears from writers and searches which cells may have grown too large. One background task has
// those tended (schema/vector_upkeep.h). Nothing here has to survive: the next search that reads a
// crowded cell reports it again. Thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "runtime/executor.h"
#include "sql/exec/search/vector_cells.h"

namespace steno::sql {

class OpenWriters;

struct CrowdedCells {
  DescriptorId database = 0;
  DescriptorId table = 0;
  uint32_t index_id = 0;
  std::set<CellId> cells = {};
};

class VectorIndexes {
 public:
  using Tend = std::function<Task<void>(CrowdedCells)>;

  // Its tasks run in `scope`, which ends before it. `memory` may be null.
  VectorIndexes(Executor* executor, TaskScope* scope, MemoryPool* memory, Tend tend)
      : executor_(executor), scope_(scope), memory_(memory), tend_(std::move(tend)) {}

  // VectorCells::TryLoad through the cache. Without `node` nothing is cached.
  static Task<SqlResult<std::optional<VectorCells>>> Load(VectorIndexes* node,
                                                          const VectorIndex* index, kv::Txn* txn);

  // Rows count once their transaction, which `writers` stands for, has ended.
  void NoteAdded(const OpenWriters* writers, const VectorIndex& index,
                 std::span<const CellId> cells);
  void EndTransaction(const OpenWriters* writers);
  // A search has found more entries than the cell should have.
  void NoteCrowded(const VectorIndex& index, CellId cell, int64_t entries);
  // So many entries could not be divided, or 0. Another try waits until they have doubled.
  void NoteTended(const CrowdedCells& of, CellId cell, int64_t stuck_entries);

 private:
  using Id = std::pair<DescriptorId, uint32_t>;
  struct Watch {
    int64_t added = 0;  // since it was last reported
    int64_t stuck = 0;
  };
  struct Known {
    VectorCells cells;
    std::map<CellId, Watch> watches;
    uint64_t last_use = 0;
  };
  struct Added {
    DescriptorId database = 0;
    int64_t cell_size = 0;
    std::map<CellId, int64_t> rows;
  };

  Known& Use(Id id) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Remember(Id id, VectorCells cells);
  void Report(DescriptorId database, Id id, CellId cell) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  std::optional<CrowdedCells> TakeCrowded();
  bool ForgetUnused(uint64_t* since);
  Task<void> TendAll();
  Task<void> Expire();

  Executor* const executor_;
  TaskScope* const scope_;
  MemoryPool* const memory_;
  const Tend tend_;
  std::atomic<bool> has_added_ = false;  // spares other transactions the lock
  absl::Mutex mu_;
  std::map<Id, Known> known_ ABSL_GUARDED_BY(mu_);
  std::map<const OpenWriters*, std::map<Id, Added>> added_ ABSL_GUARDED_BY(mu_);
  std::map<Id, CrowdedCells> crowded_ ABSL_GUARDED_BY(mu_);
  Id last_tended_ ABSL_GUARDED_BY(mu_);
  uint64_t uses_ ABSL_GUARDED_BY(mu_) = 0;
  bool tends_ ABSL_GUARDED_BY(mu_) = false;
  bool expires_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::sql
