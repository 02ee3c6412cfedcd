// Execution of physical plans: a tree of cursors that mirrors the tree of nodes, pulled from the
// top, batch by batch.
//
//   OpenPlan(plan) ─► init plans ─► Cursor of the root
//                                      │ Next(batch)
//                                   Cursor ... Cursor ─► kv::Txn (scans, gets, locks, writes)
//
// One operator a file, with the stem of its node (hash_join.cc runs HashJoinNode). An operator
// waits only in Next, on its input or on the transaction; between two calls it holds no thread, so
// a suspended portal is just a cursor that is kept. Errors are final: after one, or after the end,
// a cursor is not called again.
//
// Memory that grows with the data (sorts, hash tables, aggregates) is charged to the statement's
// MemoryAccount. Beyond its limit rows go to disk (spill.h), where the operator can do with a part
// of them at a time; else the statement ends with 53200.
//
// Thread-compatible: a statement runs on one coroutine.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/catalog_view.h"
#include "sql/exec/exec_host.h"
#include "sql/exec/memory_account.h"
#include "sql/expr/eval.h"
#include "sql/expr/function_host.h"
#include "sql/optimizer/planner.h"
#include "sql/plan/physical.h"
#include "sql/types/batch.h"

namespace steno::sql {

class VirtualRows;  // sql/catalog/virtual/virtual_rows.h
class ChangeQueue;  // change_queue.h
class CteBuffer;
class DistanceCutoff;  // distance_cutoff.h
class FirstPages;      // first_pages.h
class OpenWriters;     // open_writers.h
class RoutineHost;     // routines.h
class HostCallSource;
class SpillSpace;        // spill.h
struct PlanActuals;      // sql/plan/actuals.h
class RowSieve;          // row_sieve.h
struct TriggeredChange;  // row_triggers.h
class VectorIndexes;     // vector_indexes.h
struct WorkTable;

// steno.pushdown: whether scans run on the nodes that have their rows (scan_program.h).
enum class Pushdown : uint8_t { kOff, kAuto, kOn };

// The first `rows` rows in the order of `keys`; 0: all rows.
struct TopRows {
  std::vector<AggregateOrder> keys;
  int64_t rows = 0;
};

// State that the operators of one execution create and share. The members that own cursors come
// last, because a cursor's destructor may use the others.
struct SharedOperatorState {
  // By table. A correlated subquery opens its scans again for each outer row.
  std::map<DescriptorId, std::shared_ptr<const VirtualRows>> virtual_rows;
  // What the rounds of recursive unions that are under way read, by RecursiveUnionNode::work_table.
  std::map<int, std::shared_ptr<const WorkTable>> work_tables;
  // The cutoff of each top-N that is reading from searches for vectors.
  std::map<const TopNNode*, std::shared_ptr<const DistanceCutoff>> distance_cutoffs;
  // What an Apply has read ahead for the scans of its right side.
  std::map<const ScanNode*, std::weak_ptr<FirstPages>> first_pages;
  // What the statement's parts and cascades share for statement triggers, by table and event.
  std::map<std::pair<DescriptorId, char>, std::shared_ptr<TriggeredChange>> triggered;
  // What the statement's common table expressions have given so far, by their number.
  std::vector<std::shared_ptr<CteBuffer>> ctes;
  // Owns EvalContext::spilled_subqueries.
  std::vector<std::shared_ptr<SpilledSubquery>> spilled_subqueries;
};

// The shortcuts open to a statement whose transaction commits right after it.
struct EarlyCommit {
  // Whether the session can retry the statement if the commit fails. May be empty: no.
  std::function<bool()> can_rerun;
  // An UPDATE may let the row's leaseholder commit the transaction (update_program.h).
  bool may_forward_update = false;
  bool has_committed = false;  // the leaseholder has done so
};

// What one execution of a statement runs with. Outlives its cursors.
struct ExecContext {
  // The transaction that reads the rows of `table`.
  kv::Txn* TxnFor(const TableDescriptor& table) const {
    return table.as_of.empty() ? txn : host->TxnAt(table.as_of);
  }
  // The kv::GetOptions::snapshot of the plan's reads. Constraints read the latest rows instead.
  kv::SavepointToken ReadSnapshot() const {
    return host == nullptr ? 0 : host->statement_snapshot();
  }
  kv::Isolation isolation() const {
    return host == nullptr ? kv::Isolation::kSerializable : host->isolation();
  }
  bool IsDeferred(const ConstraintDescriptor& constraint) const {
    return host != nullptr && host->IsDeferred(constraint);
  }

  kv::Txn* txn = nullptr;
  ExecHost* host = nullptr;  // null if only constraints are checked, by DDL or at the commit
  EvalContext* eval = nullptr;
  FunctionHost* session = nullptr;
  // For virtual tables; null if the plan reads none.
  const CatalogSnapshot* snapshot = nullptr;
  DescriptorId database_id = kDefaultDatabaseId;
  // Fails when the statement is to end: cancelled, timed out. Asked once a batch. May be empty.
  std::function<SqlStatus()> check_cancel;
  MemoryAccount memory;
  Pushdown pushdown = Pushdown::kOff;
  SharedOperatorState shared;
  // Where changes wait until all parts of the statement have read; null: they are written as they
  // come, since there is only one part that changes anything.
  ChangeQueue* changes = nullptr;
  // Where operators put rows that they have no memory for; null: they fail with 53200.
  SpillSpace* spill = nullptr;
  // What each operator does, for EXPLAIN ANALYZE; null: nobody asks.
  PlanActuals* actuals = nullptr;
  EarlyCommit early_commit;
  // Null: functions that make a HostCall cannot be called.
  HostCallSource* host_calls = nullptr;
  // What the node knows of indexes of vectors; null: nothing is kept between statements.
  VectorIndexes* vector_indexes = nullptr;
  // Runs functions that users made, and triggers; null: there are none.
  RoutineHost* routines = nullptr;
  // session_replication_role = replica: foreign keys and ordinary triggers are off.
  bool replica = false;
  // steno.priority = low: operators yield to transactions (paced.h). REQUIRES: there is a host.
  bool low_priority = false;
  // The session's statements that are changing tables; null if no function can run any.
  OpenWriters* writers = nullptr;
};

class Cursor {
 public:
  virtual ~Cursor() = default;
  // Replaces `out` by the next rows: at least one, at most kBatchRows. False: there are no more.
  virtual Task<SqlResult<bool>> Next(Batch* out) = 0;
  // The reader wants at most `rows` rows from each Next after this; 0: as many as come. Cursors
  // whose rows may fail, take long or lock what they read keep to it; others may give more.
  virtual void Want(int64_t /*rows*/) {}
  // From now on the reader has no use for rows that `sieve` (null: none) refuses. They may come all
  // the same: who takes no notice only does more than it need do.
  virtual void Sift(const RowSieve* /*sieve*/) {}
  // Before the first Next: the reader wants only these rows. Others may come all the same.
  virtual void WantTop(const TopRows& /*top*/) {}
  // Before the first Next: the reader would discard the first `rows` rows. Returns true if the
  // cursor leaves them out instead.
  virtual bool SkipFirst(int64_t /*rows*/) { return false; }
  // Before the first Next: adds the read that it will begin with, if it knows one that takes no
  // lock. No I/O, and no error: Next reports these.
  virtual void ListFirstRead(std::vector<kv::ExpectedRead>* /*reads*/) {}
  // The reader has enough: Next is not called again. A scan tells the transaction how far its rows
  // were looked at, so that what lies behind them may change until the commit. No I/O; who forgets
  // to call it risks a conflict without need.
  virtual void Close() {}
  // Rows inserted, updated or deleted so far; by other operators: 0.
  virtual int64_t affected_rows() const { return 0; }
};
using CursorPtr = std::unique_ptr<Cursor>;

// Fails with XX000 unless the session acts as `role`. The binder checks privileges and inlines
// functions for one role, so a plan that another one ran would mix the privileges of both.
SqlStatus CheckBoundFor(DescriptorId role, const ExecContext& context);

// Runs the init plans and opens the root. `plan` and `context` outlive the cursor.
Task<SqlResult<CursorPtr>> OpenPlan(const PlannedStatement* plan, ExecContext* context);

// What functions in expressions have to wait for, which they cannot do themselves.
struct Awaited {
  int64_t row_ids = 0;      // how often unique_rowid() is called for a row, at most
  bool host_calls = false;  // see HostCall
  bool routines = false;    // functions that users made: then rows are computed one by one
  static Awaited By(const ExprList& exprs);
  bool nothing() const { return row_ids == 0 && !host_calls && !routines; }
};
// Runs `compute`, which evaluates them for `rows` rows, with all that they wait for. It may run
// several times, as HostCallTape says.
Task<SqlStatus> ComputeAwaited(ExecContext* context, Awaited awaited, size_t rows,
                               std::function<SqlStatus()> compute);

// Opens one node; does no I/O. Operators open their inputs with it.
CursorPtr OpenNode(const PhysicalNode& node, ExecContext* context);

}  // namespace steno::sql
