// SessionTables: the table locks of one session (services/table_locks.h). Its statements wait for
// those of others, and LOCK TABLE, schema changes and very large updates take their own.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "sql/activity/retry_watch.h"
#include "sql/schema/table_locking.h"
#include "sql/services/table_locks.h"
#include "sql/session/state/transaction.h"

namespace steno::sql {

class SessionTables final : public TableLocker {
 public:
  // All pointers outlive it.
  SessionTables(const SessionServices* services, Transaction* txn, const Settings* settings,
                std::shared_ptr<Interrupt> interrupt, int32_t process);
  ~SessionTables() override;

  // Before rows are read or written: waits for whoever has locked a table of the plan, and keeps
  // off whoever comes to do so.
  Task<SqlStatus> Use(PlanPtr plan);
  // For a read that cannot wait, and gives up if any table is claimed.
  void NoteRead(SessionTxn* txn, const PlanPtr& plan) { uses_->Note(txn->shared(), plan); }
  // As Use, for COPY FROM. Returns whether it may have waited.
  Task<SqlResult<bool>> UseForCopy(TablePtr table, std::vector<Dependency> dependencies);
  // LOCK TABLE.
  Task<SqlStatus> Lock(const TableDescriptor* table, kv::LockStrength mode, kv::WaitPolicy wait);

  Task<SqlStatus> LockNow(DescriptorId table) override;
  Task<SqlStatus> LockIfFree(const TableDescriptor* table) override;
  Task<SqlStatus> LockPartitionList(DescriptorId table) override;
  Task<SqlStatus> LockYielding(kv::Txn* txn, DescriptorId table) override;
  Task<bool> IsUnavailable(DescriptorId table) override;
  void EndStep() override;

  // A statement that updates or deletes too many rows to lock each of them, or to get through
  // between other writers, locks the table on its next attempt. So does the retry of a transaction
  // that has passed the lock limit, for its heavily changed tables. This follows one statement.
  class LargeChange {
   public:
    // `statement` identifies it among the statements of its message.
    LargeChange(SessionTables* tables, const void* statement)
        : tables_(*tables), statement_(statement) {}

    // Around each attempt. `table` is null unless the statement changes existing rows. Begin may
    // begin a new view; End is called after a failed attempt's writes are rolled back.
    Task<SqlStatus> Begin(TablePtr table);
    void End(bool failed);

   private:
    SessionTables& tables_;
    const void* const statement_;
    DescriptorId table_ = 0;
    SessionTxn::RowLocks outer_;
    kv::LockMarkPtr locks_before_;  // the first attempt, because attempts keep their locks
    TableUses::Mark uses_before_;
    int64_t retried_locks_ = 0;
    bool needs_table_ = false;
  };
  TableUses* uses() const { return uses_.get(); }
  // Describes the current transaction, or else the last one.
  TxnShape& shape() { return shape_; }
  // Called if what follows is no retry: after a message, and after the client's ROLLBACK.
  void ForgetAttempts();

 private:
  // The rows that a statement has locked, in transactions that then had to start over.
  struct Attempts {
    const void* statement = nullptr;
    kv::TxnId last;
    int64_t rows = 0;
  };

  // What the changes of one KV transaction have locked.
  struct ChangedTables {
    kv::TxnId txn;
    int64_t all_rows = 0;
    std::map<DescriptorId, int64_t> rows = {};
    std::set<DescriptorId> locked = {};
  };

  void CountChangedRows(DescriptorId table, int64_t rows);
  Task<SqlStatus> Claim(DescriptorId table, kv::LockStrength mode);
  // Waits for the claimed tables of the plan that are not in *locked yet.
  Task<SqlStatus> WaitForClaimed(const PlannedStatement* plan, std::set<DescriptorId>* locked);
  bool IsClaimedAgainst(DescriptorId table, kv::LockStrength mode) const;
  Task<SqlStatus> WaitFor(DescriptorId table, kv::LockStrength mode);
  Task<SqlStatus> SeeWhatIsNew(kv::Span kept, bool writes);
  // Returns false if the lock was not granted in time.
  Task<SqlResult<bool>> LockWithin(kv::Txn* txn, DescriptorId table, int64_t patience_ns);
  bool KeepsWritersOff(DescriptorId table) const;

  const SessionServices& services_;
  Transaction& txn_;
  const Settings& settings_;
  const std::shared_ptr<Interrupt> interrupt_;
  const std::shared_ptr<TableUses> uses_;
  Attempts attempts_;
  int64_t commits_before_attempts_ = 0;
  ChangedTables changed_;
  // The tables with many changes by a transaction that could not keep its row locks, and that
  // transaction. Its retry locks them, or two such retries could keep failing each other's commits.
  std::map<DescriptorId, kv::TxnId> past_lock_limit_;
  TxnShape shape_;
};

}  // namespace steno::sql
