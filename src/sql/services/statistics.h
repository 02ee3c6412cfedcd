// Statistics: what the planner of this node knows of tables' rows (catalog/table_stats.h).
//
//   ANALYZE, or many changes ─► Gather ─► keys::IndexPrefix(table, 0) ─► Find, on any node
//
// Index 0 of a table is no index: ids count from 1. What stands there goes with the table. It is
// read and written beside all transactions: a plan may rest on old statistics, or on none, and
// nobody waits for them. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/memory_pool.h"
#include "kv/api/txn.h"
#include "runtime/executor.h"
#include "runtime/task.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/expr/server_view.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class Statistics {
 public:
  // All outlive it; what it has begun ends with `scope`. `memory` may be null: no limit.
  // `round_trip_us` returns that to the farthest node, and may be empty.
  Statistics(kv::Db* db, Executor* executor, TaskScope* scope, MemoryPool* memory,
             std::function<int64_t()> round_trip_us = nullptr)
      : db_(*db),
        executor_(executor),
        scope_(scope),
        memory_(memory),
        round_trip_us_(std::move(round_trip_us)) {}

  // What is known now; null: nothing. Looks from time to time whether another node knows more.
  // Where this one has not looked yet, the table is added to `unseen`, if there is that, and it is
  // left to the caller to look.
  StatsPtr Find(TableKeyId table, std::set<TableKeyId>* unseen = nullptr) ABSL_LOCKS_EXCLUDED(mu_);
  // Looks for what others have gathered of `unseen`, and waits for it for a moment. Whether
  // anything is known of them now.
  Task<bool> LookFirst(std::set<TableKeyId> unseen) ABSL_LOCKS_EXCLUDED(mu_);
  // Reads the whole table. `go_on` is asked between pages, and ends it where it fails. 53200 where
  // the node has no memory for a sample.
  Task<SqlStatus> Gather(TablePtr table, std::function<SqlStatus()> go_on);
  // Reads the table likewise, but keeps nothing. If `within` is not null, the rows include its
  // writes, and its commit does not depend on them.
  Task<SqlResult<TableStats>> Measure(TablePtr table, std::function<SqlStatus()> go_on,
                                      kv::Txn* within, int64_t rest_factor = 0);
  // Keeps what Measure has returned, once its transaction has committed. `changes`: ChangesOf
  // before Measure. A failure is logged.
  Task<void> Publish(TablePtr table, StatsPtr stats, int64_t changes) ABSL_LOCKS_EXCLUDED(mu_);
  // The rows that have changed through this node since the table was last read.
  int64_t ChangesOf(DescriptorId table) const ABSL_LOCKS_EXCLUDED(mu_);
  // A statement has changed so many rows. Once they are many for the table, it is read anew in the
  // background: one at a time, for a small part of the node's time.
  enum class Change : uint8_t { kInsert, kUpdate, kDelete };
  void NoteChanges(const TablePtr& table, Change change, int64_t rows) ABSL_LOCKS_EXCLUDED(mu_);
  // What was noted since the node's start, with what is known of the tables' rows.
  std::map<uint32_t, TableActivity> Activity() const ABSL_LOCKS_EXCLUDED(mu_);
  // Learns what others have gathered of the tables that nothing is known of.
  Task<void> Learn(std::vector<TableKeyId> tables) ABSL_LOCKS_EXCLUDED(mu_);
  // Changes when tables have become much larger or smaller: plans should be made anew.
  uint64_t epoch() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Known {
    StatsPtr stats;
    bool seen = false;     // somebody has looked, and found this or nothing
    int64_t asked_us = 0;  // when it was last looked for; 0: no plan rests on that it is not there
    int64_t changes = 0;   // since it was gathered
    TableActivity activity;
    TablePtr changed;  // null: nobody has changed it since the node's start
    int64_t first_used_us = 0;

    // Whether it has changed so much that the table should be read anew.
    bool due() const;
  };
  Task<void> Load(TableKeyId table);
  Task<void> LearnAndTell(std::vector<TableKeyId> tables, Promise<bool> learned);
  Task<void> GatherDue();
  // Returns the table's entry. Starts ForgetDropped whenever the entries have doubled.
  Known& EntryOf(DescriptorId table) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Task<void> ForgetDropped();
  Task<SqlStatus> ReadIndex(TablePtr table, const IndexDescriptor* index, class StatsBuilder* out,
                            std::function<SqlStatus()> go_on, kv::Txn* within, int64_t rest_factor);
  Task<SqlStatus> Read(TablePtr table, std::function<SqlStatus()> go_on, int64_t rest_factor);
  Task<SqlStatus> Store(TablePtr table, TableStats stats);
  void Keep(DescriptorId table, TableStats stats) ABSL_LOCKS_EXCLUDED(mu_);

  kv::Db& db_;
  Executor* const executor_;
  TaskScope* const scope_;
  MemoryPool* const memory_;
  const std::function<int64_t()> round_trip_us_;
  mutable absl::Mutex mu_;
  std::map<DescriptorId, Known> known_ ABSL_GUARDED_BY(mu_);
  size_t swept_entries_ ABSL_GUARDED_BY(mu_) = 0;  // that the last ForgetDropped found in use
  size_t new_entries_ ABSL_GUARDED_BY(mu_) = 0;    // since it began
  bool gathering_ ABSL_GUARDED_BY(mu_) = false;    // in the background
  uint64_t epoch_ ABSL_GUARDED_BY(mu_) = 1;
};

}  // namespace steno::sql
