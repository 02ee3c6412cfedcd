// Transaction: the block that a session is in, and the KV transaction under it.
//
//   kIdle ──statement──► kImplicit ──end of the string, Sync──► kIdle
//     │                      │ BEGIN
//     └──BEGIN──────────► kExplicit ──error──► kFailed ──ROLLBACK──► kIdle
//                            ▲ ROLLBACK TO ──────┘
//
// The KV transaction begins when the first statement needs it. Where no result has reached the
// client yet it can be replaced by a fresh one (Restart), and its statements run again.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "sql/expr/server_view.h"
#include "sql/schema/schema_change.h"
#include "sql/session/state/services.h"
#include "sql/session/state/session_txn.h"
#include "sql/session/state/undo/savepoint_stack.h"
#include "sql/session/state/undo/transaction_parts.h"
#include "sql/session/state/undo/undoable_state.h"
#include "sql/settings/settings.h"

namespace steno::sql {

class StatementCounts;

class Transaction {
 public:
  enum class State { kIdle, kImplicit, kExplicit, kFailed, kImplicitFailed };

  enum class Ends { kTransaction, kKvTransaction };
  // `before_end` is called before the transaction ends, or the KV transaction alone: whatever uses
  // the latter must let go of it.
  Transaction(const SessionServices* services, Settings* settings,
              std::shared_ptr<Interrupt> interrupt, std::string label,
              std::function<void(Ends)> before_end)
      : services_(services),
        settings_(settings),
        interrupt_(std::move(interrupt)),
        label_(std::move(label)),
        before_end_(std::move(before_end)),
        undoable_(settings, &parts_, RowStorage{services->memory, services->spill}),
        savepoints_(&parts_, &undoable_, &changes_) {}

  // Called before the first transaction.
  void Attach(const TransactionParts& parts) { parts_ = parts; }
  // The statement that a conflict at the commit is attributed to.
  void set_last_write(std::shared_ptr<StatementCounts> counts) { last_write_ = std::move(counts); }
  State state() const { return state_; }
  bool is_explicit() const { return state_ == State::kExplicit || state_ == State::kFailed; }
  bool failed() const { return state_ == State::kFailed || state_ == State::kImplicitFailed; }

  // From kIdle to kImplicit; from any other state: nothing.
  void Enter(int64_t now_micros);
  void MakeExplicit();
  bool read_only() const { return settings_->read_only(); }
  // How many there were in this session.
  DatabaseActivity ended() const { return ended_; }
  // One was carried out that needed nothing of this.
  void CountCommit() { ++ended_.commits; }
  // Micros since 2000: now().
  int64_t start_micros() const { return start_micros_; }

  // Begins the KV transaction if it has not begun. REQUIRES: not idle.
  SessionTxn* BeginKvIfNeeded();
  // Null if it has not begun.
  SessionTxn* kv() const { return kv_.get(); }
  bool has_kv() const { return kv_ != nullptr; }
  // Under READ COMMITTED each statement sees what has committed before it, and runs again by itself
  // where it meets rows that have changed since.
  bool looks_again() const { return isolation_ == kv::Isolation::kReadCommitted; }
  kv::Isolation isolation() const { return isolation_; }
  // A statement begins, or begins again. A READ ONLY transaction always prefers a fixed time.
  // REQUIRES: not idle.
  void BeginStatement(kv::ViewTime time = kv::ViewTime::kMovable,
                      std::span<const kv::Span> only_in = {});
  // The statement reads in its own view again, after others have gone on in theirs.
  void UseView() {
    if (kv_ != nullptr && view_ != nullptr) kv_->UseView(view_);
  }
  const kv::ViewPtr& view() const { return view_; }
  // A statement within another one, as in a function: it has a view of its own. Gives the outer
  // one's, for when it is done.
  kv::ViewPtr BeginInner() {
    ++inner_statements_;
    kv::ViewPtr outer = view_;
    BeginStatement();
    return outer;
  }
  // Counts the calls of BeginInner.
  int64_t inner_statements() const { return inner_statements_; }
  void EndInner(kv::ViewPtr outer) {
    if (outer == nullptr || kv_ == nullptr) return;
    view_ = std::move(outer);
    UseView();
  }
  // See statement_snapshot.h.
  struct Snapshots {
    kv::SavepointToken current = 0;  // of the running statement; 0: none
    int open = 0;                    // also counts those of its callers
    bool keeps_view = false;         // the statement is one of a STABLE or IMMUTABLE function
    bool is_exported = false;        // by pg_export_snapshot()
  };
  Snapshots& snapshots() { return snapshots_; }
  // Makes this a historical transaction. 25001 if it has run a query or has savepoints.
  Task<SqlStatus> ReadAsOf(kv::Timestamp at);
  // Whether ReadAsOf was called. Such a transaction shares no descriptors or plans with others.
  bool is_historical() const { return !as_of_.empty(); }
  kv::Timestamp as_of() const { return as_of_; }
  // For its lifetime, a historical transaction reads the present instead, as of the first such use.
  // It has no effect on other transactions, or within another one.
  class InPresent {
   public:
    explicit InPresent(Transaction* txn);
    ~InPresent();
    InPresent(const InPresent&) = delete;

   private:
    Transaction* const txn_;  // null: no effect
  };
  // Whether it is historical, or reads stale data. It then takes no table locks.
  bool reads_past() const { return is_historical() || is_stale_; }
  // Tells whether the rest of an implicit transaction consists of SELECTs, which
  // steno.max_staleness applies to.
  void ExpectQuery(bool is_query) { expects_query_ = is_query; }
  // Keeps an implicit transaction from reading stale data. Fails if it already has; CanRestart then
  // returns true.
  SqlStatus RequireFresh();
  Catalog* catalog() const { return is_historical() ? past_catalog_.get() : services_->catalog; }
  // The KV transaction for tables with AS OF SYSTEM TIME. It ends with the main one.
  kv::Txn* KvAt(kv::Timestamp at);
  // The KV transaction may have begun, for the catalog alone, before the level was set or before it
  // was known whether stale reads will do.
  Task<void> AlignIsolation();
  // 53200 if the node has no memory for what is buffered.
  SqlStatus ChargeBuffer() { return kv_ == nullptr ? SqlStatus() : kv_->ChargeBuffer(); }
  // Returns the whole catalog. A transaction with one view and no writes reads it only once:
  // a second scan could meet a definition that has committed since with a timestamp in the
  // uncertainty interval, and would fail with 40001.
  Task<SqlResult<std::shared_ptr<const CatalogSnapshot>>> LoadSnapshot();
  SchemaChanges& changes() { return changes_; }
  DeferredChecks& deferred() { return undoable_.deferred(); }
  OpenWriters& writers() { return undoable_.writers(); }
  OpenLargeObjects& large_objects() { return undoable_.large_objects(); }
  struct Answered {
    int statements = 0;
    int data_statements = 0;  // those that have used the KV transaction
  };
  Answered answered() const { return answered_; }
  void CountStatement() {
    ++answered_.statements;
    if (kv_ != nullptr) ++answered_.data_statements;
  }
  // Catalog::WithNames of the error of a statement.
  SqlError WithNames(SqlError error) const;
  // A KV failure after which a fresh transaction may succeed.
  bool CanRestart() const;
  UndoableState& undoable() { return undoable_; }
  LastingEffects& effects() { return undoable_.effects(); }
  const LastingEffects& effects() const { return undoable_.effects(); }
  void EndMessage();
  // What is done from now on is what Restart undoes; otherwise all since Enter. Does nothing once a
  // statement has used the KV transaction, since Restart undoes that statement too.
  void MarkRestart();
  // Rolls back the KV transaction and restores the session's state; the next BeginKvIfNeeded()
  // gives a fresh one. Also after a failed commit. REQUIRES: no savepoints, and not
  // irreversible().
  Task<void> Restart();
  // Lets go of a KV transaction that nothing was read or written through, so that the next
  // statement sees what others have committed until then.
  Task<void> DropUnusedKv();

  Task<SqlStatus> Commit();
  Task<void> Rollback();
  // A statement has failed.
  Task<void> Fail();
  // The same from a place that cannot wait: locks stay until the end.
  void MarkFailed();
  // Called after a rollback to a savepoint.
  void ClearFailure();

  SavepointStack& savepoints() { return savepoints_; }
  const SavepointStack& savepoints() const { return savepoints_; }
  void Savepoint(std::string name) { savepoints_.Push(std::move(name), BeginKvIfNeeded()); }

  // Whether an attempt has failed since the session's last successful commit.
  bool has_failed_since_commit() const { return has_failed_since_commit_; }

 private:
  // What InPresent exchanges with the members of the same names.
  struct OtherTime {
    kv::Timestamp as_of;
    std::unique_ptr<SessionTxn> kv;
    kv::ViewPtr view;
    std::unique_ptr<Catalog> past_catalog;
    bool is_swapped = false;
  };

  void SwapTimes();
  std::unique_ptr<SessionTxn> NewKv(std::unique_ptr<kv::Txn> txn) const;
  bool MayReadStale() const;
  Task<kv::KvResult<kv::Timestamp>> CommitKv();
  void End();
  void DropKv();
  // Drops cached descriptors and plans if the KV transaction has failed on a schema version check.
  void ForgetOldCatalog();

  const SessionServices* const services_;
  Settings* const settings_;
  const std::shared_ptr<Interrupt> interrupt_;
  const std::string label_;
  const std::function<void(Ends)> before_end_;
  TransactionParts parts_;
  DatabaseActivity ended_;
  std::shared_ptr<StatementCounts> last_write_;

  State state_ = State::kIdle;
  int64_t start_micros_ = 0;
  std::unique_ptr<SessionTxn> kv_;
  kv::Isolation isolation_ = kv::Isolation::kSerializable;  // of kv_
  kv::ViewPtr view_;                                        // of the statement that runs
  Snapshots snapshots_;
  kv::Timestamp as_of_;
  std::unique_ptr<Catalog> past_catalog_;
  OtherTime other_time_;
  std::map<kv::Timestamp, std::unique_ptr<SessionTxn>> past_kvs_;
  bool has_failed_since_commit_ = false;
  bool expects_query_ = false;
  bool requires_fresh_ = false;
  bool is_stale_ = false;       // kv_ is
  bool needs_present_ = false;  // the next kv_ repeats a stale one that has failed
  SchemaChanges changes_;
  std::shared_ptr<const CatalogSnapshot> snapshot_;  // as kv_ has read it at snapshot_at_
  kv::Timestamp snapshot_at_;
  UndoableState undoable_;
  Answered answered_;
  int64_t inner_statements_ = 0;
  SavepointStack savepoints_;
};

}  // namespace steno::sql
