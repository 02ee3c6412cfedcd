// RowWriter: puts, changes and removes rows of a table, with everything that belongs to them: NOT
// NULL, CHECK, uniqueness, secondary entries, foreign keys (references.h).
//
// Uniqueness: a key that must be unique is read with an exclusive lock before it is written, absent
// or not. Two transactions that insert the same key meet at the lock; the second then finds the
// first one's row. Locks may get lost with a lease; the commit validates every read, so a duplicate
// cannot slip through then either. One round reads the keys of a whole batch of rows.
//
// Bulk: rows for an index that only this transaction can reach yet (ExecHost::IsPrivate) are
// not buffered but written to the range at once, in chunks (bulk_writer.h). So loading a table that
// was created or truncated in the same transaction is not bounded by the gateway's memory. An
// INSERT with ON CONFLICT reads what its earlier rows have written, and so never writes in bulk:
// the rows of a chunk that waits cannot be read.
//
// Old index entries are derived from the row as the statement has read it (old_entries.h). If a
// trigger or function has changed the table since, the stored rows are compared with these first.
//
// Each change of a streamed table is also appended to the operation log (operation_log.h).
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sql/catalog/table_codec.h"
#include "sql/changes/update_order.h"
#include "sql/exec/exec.h"
#include "sql/exec/write/bulk_writer.h"
#include "sql/exec/write/entry_changes.h"
#include "sql/exec/write/exclusions.h"
#include "sql/exec/write/foreign_keys/references.h"
#include "sql/exec/write/open_writers.h"
#include "sql/exec/write/partition_writer.h"
#include "sql/exec/write/row_pairs.h"

namespace steno::sql {

class RowWriter {
 public:
  // `node` and `context` outlive it.
  RowWriter(const InsertNode& node, ExecContext* context);
  // For UPDATE and DELETE: without a node of INSERT. `keys` may be null. A writer that does a
  // part of another one's work reports to its `references` instead, and does not finish them.
  RowWriter(TablePtr table, const RowRules* rules, std::shared_ptr<const ForeignKeys> keys,
            ExecContext* context, bool reads_first = true, ReferenceKeeper* references = nullptr);

  // For ON CONFLICT, which looks for the rows that it has written.
  void ReadOwnRows();
  // For a partition, whose parent logs inserts in the order of the statement.
  void LeaveInsertsUnlogged() { logs_inserts_ = false; }

  // Fills in the columns that follow from the others. REQUIRED of each row before it is written.
  // An update passes the ordinals that it has assigned. Stored generated columns then keep their
  // values unless they follow from these.
  SqlStatus Compute(Row* row, const std::vector<int>* assigned = nullptr) const;
  SqlStatus Compute(std::vector<Row>* rows) const;
  // Whether the table's rules call functions that users made, which only coroutines can wait for:
  // then this one computes, or who evaluates Compute with what it awaits.
  bool calls() const { return calls_; }
  Task<SqlStatus> ComputeWithCalls(std::vector<Row>* rows,
                                   const std::vector<int>* assigned = nullptr) const;

  // Whether the table is partitioned, and is itself a partition that cannot have the row. Writing
  // it will fail, and no trigger of a leaf may see it before.
  SqlResult<bool> IsUnroutable(const Row& row) const;

  // Lets the commit check that the next inserted keys are unique, which saves a round trip. See
  // kv::GetOptions::assume_absent. No effect if another check's error could come before 23505.
  void AssumeUnique() { assumes_unique_ = references_.idle() && exclusions_.idle() && !calls_; }
  // Inserts full rows. 23502, 23514, 23505.
  Task<SqlStatus> Insert(std::vector<Row> rows);
  // NOT NULL and CHECK: 23502, 23514. And policies: 42501, see CheckConstraint::policy. Rows that
  // are there are asked about these alone. `is_proposed`: ON CONFLICT may not insert the rows, so
  // a view's CHECK OPTION does not apply yet.
  Task<SqlStatus> CheckRows(std::span<const Row> rows, char policy, bool is_proposed = false) const;
  // Inserts those of the rows that meet no row under the unique keys of `arbiters` (index ids; all
  // unique keys where empty), in their order; sets which. 23502, 23514, 23505 under other keys.
  Task<SqlStatus> InsertUnlessConflict(std::span<const Row> rows, std::vector<uint32_t> arbiters,
                                       std::vector<bool>* inserted);
  // Which of the rows that would insert, where each is written later: those of earlier calls count,
  // and so do those of Announce. REQUIRES: the statement has a ChangeQueue.
  Task<SqlStatus> FindUnlessConflict(std::span<const Row> rows, std::vector<uint32_t> arbiters,
                                     std::vector<bool>* free);
  // Tells the statement's ChangeQueue that the rows are going to take their unique keys, or to free
  // them.
  Task<SqlStatus> Announce(std::span<const Row> rows, bool taken);
  // The stored row that `row` meets under a unique key of one of the indexes (by id), locked; none
  // where it meets no row there.
  Task<SqlResult<std::optional<Row>>> FindExisting(const Row& row,
                                                   const std::vector<uint32_t>& index_ids);
  // Locks in two round trips what FindExisting, and inserting the rows that meet none, would lock
  // row by row. The transaction keeps the locked rows.
  Task<SqlStatus> LockForUpsert(std::span<const Row> rows, const std::vector<uint32_t>& index_ids);
  // Returns whether a new row needs a unique key that is taken now. No old rows: they are inserted.
  Task<SqlResult<bool>> NeedsTakenKey(std::span<const Row> old_rows, std::span<const Row> new_rows);
  // Replaces locked rows, old[i] by new[i]. 27000 if another statement has changed one.
  Task<SqlStatus> Update(std::span<const Row> old_rows, std::vector<Row> new_rows);
  // The calls of Update or Delete between these two act like one. Rows of different calls can
  // exchange keys: a chunk that needs a taken key gives up its old keys, and is put at the end.
  void BeginChunks();
  Task<SqlStatus> EndChunks();
  // Removes locked rows. 27000 if another statement has updated one.
  Task<SqlStatus> Delete(std::span<const Row> rows);
  // The same for rows of a partition that go on in another one, as `new_rows`. To the foreign keys
  // that refer to them, this is an update, unless they reference one of the `exited` partitions.
  Task<SqlStatus> MoveOut(std::span<const Row> old_rows, std::span<const Row> new_rows,
                          std::span<const DescriptorId> exited);
  // Sends what waits for a bulk write; later rows are buffered.
  Task<SqlStatus> EndBulk();
  // At the end of the statement: sends what waits for a bulk write, and does what foreign keys ask
  // for. 23503.
  Task<SqlStatus> Finish();

  // Whether the row satisfies NOT NULL. Keys can be computed only of such rows.
  bool HasRequiredValues(const Row& row) const;

  const TableDescriptor& table() const { return *table_; }
  int64_t inserted() const { return written_.inserted; }

 private:
  struct UniqueEntry {
    kv::Key key;
    size_t row;
    const IndexDescriptor* index;
  };

  Task<SqlStatus> WithCalls(std::function<SqlStatus()> compute) const;
  SqlStatus CheckRow(const Row& row, char policy, bool is_proposed) const;
  SqlStatus CheckPolicies(const Row& row, char policy) const;
  Task<SqlStatus> RemoveOpen(std::vector<OpenEntry> entries, std::span<const Row> rows);
  std::vector<UniqueEntry> UniqueEntriesOf(std::span<const Row> rows) const;
  Task<SqlResult<std::vector<bool>>> Exist(const std::vector<UniqueEntry>& entries, bool newest);
  Task<SqlStatus> CheckAbsent(std::span<const Row> rows);
  Task<SqlResult<std::vector<Row>>> Revalidate(std::span<const Row> rows, bool deletes);
  Task<SqlResult<std::vector<Row>>> AsStored(std::span<const Row> rows,
                                             std::span<const Row> new_rows, bool deletes);
  std::vector<UniqueEntry> MovedEntriesOf(std::span<const Row> old_rows,
                                          std::span<const Row> new_rows) const;
  Task<SqlStatus> CheckMoved(std::span<const Row> old_rows, std::span<const Row> new_rows);
  Task<SqlStatus> UpdateInTurn(std::span<const Row> old_rows, std::vector<Row> new_rows);
  Task<SqlStatus> UpdateTogether(std::span<const Row> old_rows, std::vector<Row> new_rows);
  // Exclusions and foreign keys.
  Task<SqlStatus> CheckUpdated(std::span<const Row> old_rows, std::span<const Row> new_rows);
  Task<SqlStatus> Postpone(std::span<const Row> old_rows, std::vector<Row> new_rows);
  SqlError DuplicateError(const IndexDescriptor& index, const Row& row) const;
  Task<SqlStatus> TakeUnlessConflict(std::span<const Row> rows, std::span<const uint32_t> arbiters,
                                     bool writes, std::vector<bool>* free);
  bool WritesInBulk() const;
  void PutRow(const Row& row);
  Task<SqlStatus> CheckFitsSubscriber(std::span<const Row> rows,
                                      std::span<const Row> old_rows) const;
  void LogInserts(std::span<const Row> rows);
  bool MustLogAtEnd(std::span<const Row> old_rows, std::span<const Row> new_rows) const;
  SqlStatus LogUpdates(std::span<const Row> old_rows, std::span<const Row> new_rows,
                       bool keys_move);
  SqlStatus LogUpdates(const RowPairs& rows);
  std::vector<MovedKeys> MovedKeysOf(std::span<const Row> old_rows,
                                     std::span<const Row> new_rows) const;
  bool in_chunks() const { return postponed_ != nullptr; }
  Task<SqlStatus> AddBulk(std::span<const Row> rows);
  Task<SqlStatus> Remove(std::span<const Row> rows);

  const TablePtr table_;
  const RowRules* const rules_;
  ExecContext* const context_;
  ReferenceKeeper own_references_;  // idle if the keeper is another writer's
  ReferenceKeeper& references_;
  const std::unique_ptr<PartitionWriter> partitions_;  // null unless the table is partitioned
  Exclusions exclusions_;
  const bool calls_;
  const RowVersion version_;
  const int version_ordinal_;  // -1 unless the statement reads xmin
  bool reads_own_rows_ = false;
  bool assumes_unique_ = false;
  bool logs_inserts_ = true;
  WrittenRowCounts written_;
  std::optional<BulkWriter> bulk_;       // once something was written so
  std::optional<SqlStatus> bulk_end_;    // the outcome of EndBulk
  std::unique_ptr<RowPairs> postponed_;  // between BeginChunks and EndChunks
  OpenWriters::Writer registration_;
};

}  // namespace steno::sql
