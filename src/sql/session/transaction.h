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
#include <vector>

#include "kv/api/cluster_settings.h"
#include "runtime/executor.h"
#include "sql/exec/open_writers.h"
#include "sql/expr/server_view.h"
#include "sql/schema/schema_change.h"
#include "sql/services/advisory_locks.h"
#include "sql/services/commit_hooks.h"
#include "sql/services/dropped_rows.h"
#include "sql/services/row_ids.h"
#include "sql/services/table_locks.h"
#include "sql/session/deferred_checks.h"
#include "sql/session/session_txn.h"
#include "sql/settings/settings.h"
#include "sql/temporary/temporary_store.h"

namespace steno::coord {
struct Coordination;
}
namespace steno::sql {

class Activities;
class ClusterView;
class Sequences;
class SessionSequences;
class KnownStatements;
class SpillSpace;
class SourceConnector;
class StatementCounts;
class StatementStats;
class Statistics;
class SharedNotifications;

// What the sessions of a node share. All outlive them.
struct SessionServices {
  kv::Db* db = nullptr;
  Catalog* catalog = nullptr;
  Executor* executor = nullptr;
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
  KnownStatements* known_statements = nullptr;
  StatementStats* statement_stats = nullptr;
  TableLocks* table_locks = nullptr;
  SharedNotifications* notifications = nullptr;
  ClusterView* cluster_view = nullptr;
  // For statements and what transactions buffer; null: no limit.
  MemoryPool* memory = nullptr;
  // For rows that statements have no memory for; null: those fail.
  SpillSpace* spill = nullptr;
  // Null: they have their defaults.
  kv::ClusterSettings* cluster_settings = nullptr;
  // See ReplicationEnv.
  SourceConnector* sources = nullptr;
  uint64_t system_id = 0;
};

struct ReplicationEnv;  // sql/replication/environment.h
ReplicationEnv ReplicationEnvOf(const SessionServices& services);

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
        deferred_(services->memory) {}

  // To be called before the first transaction; `hooks` outlives it.
  void set_hooks(CommitHooks* hooks) { hooks_ = hooks; }
  // The same for the session's temporary relations.
  void set_temporary(TemporaryStore* temporary) { temporary_ = temporary; }
  // The same for the state that Restore takes back.
  void set_session_state(SessionSequences* sequences, SessionLocks* locks) {
    sequences_ = sequences;
    locks_ = locks;
  }
  // Told when what it uses is free.
  void set_table_uses(TableUses* uses) { table_uses_ = uses; }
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
  bool has_kv() const { return kv_ != nullptr; }
  // Under READ COMMITTED each statement sees what has committed before it, and runs again by itself
  // where it meets rows that have changed since.
  bool looks_again() const { return isolation_ == kv::Isolation::kReadCommitted; }
  kv::Isolation isolation() const { return isolation_; }
  // A statement begins, or begins again. REQUIRES: not idle.
  void BeginStatement();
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
  DeferredChecks& deferred() { return deferred_; }
  OpenWriters& writers() { return writers_; }
  // Statements that have used the KV transaction and have answered.
  int data_statements() const { return data_statements_; }
  // All that have answered.
  int statements() const { return statements_; }
  void CountStatement() {
    ++statements_;
    if (kv_ != nullptr) ++data_statements_;
  }
  // Catalog::WithNames of the error of a statement.
  SqlError WithNames(SqlError error) const;
  // A KV failure after which a fresh transaction may succeed.
  bool CanRestart() const;
  // The session's state outside KV. Whatever is run again, a statement or a transaction, starts
  // from a checkpoint, so new state that statements can change belongs here.
  struct Checkpoint {
    size_t settings = 0;
    DeferredChecks::Mark deferred;
    size_t sequences = 0;
    size_t locks = 0;
  };
  Checkpoint Save();
  // Returns false, and changes nothing, if something was done since that cannot be taken back.
  bool Restore(const Checkpoint& checkpoint);
  // What is done from now on is what Restart undoes; otherwise all since Enter. Does nothing once a
  // statement has used the KV transaction, since Restart undoes that statement too.
  void MarkRestart();
  // Rolls back the KV transaction and restores the session's state; the next BeginKvIfNeeded()
  // gives a fresh one. Also after a failed commit. REQUIRES: no savepoints, and no calls of locks.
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

  // --- Savepoints ---
  void Savepoint(std::string name);
  SqlStatus Release(const std::string& name);
  // Gives how many savepoints are left, the named one included.
  SqlResult<size_t> RollbackTo(const std::string& name);
  size_t savepoints() const { return savepoints_.size(); }
  // A part of a statement that can be undone alone; gives its number for CloseBlock. Of those that
  // are open the last one is closed first.
  size_t OpenBlock();
  // False: what was done cannot be undone, as the transaction is over.
  bool CloseBlock(size_t block, bool undo);

  // ExecContext::is_private.
  bool IsPrivate(DescriptorId table, uint32_t index) const {
    // Neither a rollback nor a snapshot can hide a bulk write.
    return savepoints_.empty() && snapshots_.open == 0 &&
           changes_.private_indexes.contains({table, index});
  }
  // Whether an attempt has failed since the session's last successful commit.
  bool has_failed_since_commit() const { return has_failed_since_commit_; }

 private:
  struct SavepointState {
    std::string name;
    kv::SavepointToken token;
    size_t settings_mark;
    SchemaChanges changes;
    DeferredChecks::Mark deferred;
    kv::LockMarkPtr row_locks;  // null: the transaction was over
    TableUses::Mark table_locks;
    SessionLocks::TransactionCounts advisory_locks;
  };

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
  // Whether a stale transaction has failed in a way that a fresh one would not.
  bool NeedsPresent(kv::ErrorKind kind) const;
  Task<kv::KvResult<kv::Timestamp>> CommitKv();
  void End();
  // Keeps the first `count` savepoints.
  void KeepSavepoints(size_t count);
  // Undoes what was done since the savepoint.
  void GoBackTo(const SavepointState& savepoint);
  void DropKv();
  void ForgetOldCatalog();
  void NoteOldCatalog(kv::ErrorKind kind);
  // What the node has cached of it, and planned by that.
  void ForgetCatalog();

  const SessionServices* const services_;
  Settings* const settings_;
  const std::shared_ptr<Interrupt> interrupt_;
  const std::string label_;
  const std::function<void(Ends)> before_end_;
  CommitHooks* hooks_ = nullptr;  // null in tests
  DatabaseActivity ended_;
  std::shared_ptr<StatementCounts> last_write_;
  TemporaryStore* temporary_ = nullptr;
  TableUses* table_uses_ = nullptr;
  SessionSequences* sequences_ = nullptr;
  SessionLocks* locks_ = nullptr;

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
  DeferredChecks deferred_;
  OpenWriters writers_;
  // What was made and undone by ROLLBACK TO: garbage, whatever becomes of the transaction.
  std::vector<kv::Span> garbage_;
  int data_statements_ = 0;
  int statements_ = 0;
  Checkpoint restart_;
  int64_t inner_statements_ = 0;
  std::vector<SavepointState> savepoints_;
};

}  // namespace steno::sql
