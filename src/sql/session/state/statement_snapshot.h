// A statement does not see its own writes, nor those of the functions and triggers that it runs.
// Its snapshot is a KV savepoint from its start, which its reads name (kv::GetOptions::snapshot).
//
// As in PostgreSQL, the statements of a STABLE or IMMUTABLE function read in their caller's
// snapshot, and those of a VOLATILE function each take a new one.
//
// Savepoints nest, so a cursor or a suspended portal cannot keep one between the client's
// statements. It takes a new one for each fetch, and runs to its end once it has written.
#pragma once

#include <utility>

#include "sql/plan/physical.h"
#include "sql/session/state/transaction.h"

namespace steno::sql {

// Whether the client's query takes a snapshot. One that fills a new table goes by
// PlannedStatement::needs_snapshot alone, because a snapshot rules out bulk writes.
inline bool TakesSnapshot(const PlannedStatement& plan) {
  return plan.needs_snapshot || plan.calls_non_volatile;
}

// Gives a statement a snapshot for its lifetime, unless it has inherited one. REQUIRES: the KV
// transaction and the savepoints that exist now outlive it.
class StatementSnapshot {
 public:
  // `is_needed`: PlannedStatement::needs_snapshot. A savepoint makes each write more expensive.
  StatementSnapshot(Transaction* txn, bool is_needed) : snapshots_(txn->snapshots()) {
    if (!is_needed) return;
    kv_ = txn->BeginKvIfNeeded();
    written_before_ = kv_->written_bytes();
    if (snapshots_.current != 0) return;
    owns_savepoint_ = true;
    snapshots_.current = kv_->CreateSavepoint();
    ++snapshots_.open;
  }
  ~StatementSnapshot() { End(); }
  StatementSnapshot(const StatementSnapshot&) = delete;

  // Whether a later snapshot would show the statement something that this one hides.
  bool hides_writes() const { return kv_ != nullptr && kv_->written_bytes() != written_before_; }

  void End() {
    if (!std::exchange(owns_savepoint_, false)) return;
    if (!kv_->dead()) kv_->Release(snapshots_.current);
    snapshots_.current = 0;
    --snapshots_.open;
  }

 private:
  Transaction::Snapshots& snapshots_;
  SessionTxn* kv_ = nullptr;  // null: no snapshot is needed
  int64_t written_before_ = 0;
  bool owns_savepoint_ = false;
};

// At READ COMMITTED, the statements of a STABLE or IMMUTABLE function stay in their caller's view,
// also if they wait for a table or are planned again.
class KeepView {
 public:
  KeepView(Transaction* txn, bool keeps)
      : snapshots_(txn->snapshots()), outer_(std::exchange(snapshots_.keeps_view, keeps)) {}
  ~KeepView() { snapshots_.keeps_view = outer_; }
  KeepView(const KeepView&) = delete;

 private:
  Transaction::Snapshots& snapshots_;
  const bool outer_;
};

// Hides the caller's snapshot from a VOLATILE function for its lifetime.
class WithoutSnapshot {
 public:
  explicit WithoutSnapshot(Transaction* txn)
      : snapshots_(txn->snapshots()), outer_(std::exchange(snapshots_.current, 0)) {}
  ~WithoutSnapshot() { snapshots_.current = outer_; }
  WithoutSnapshot(const WithoutSnapshot&) = delete;

 private:
  Transaction::Snapshots& snapshots_;
  const kv::SavepointToken outer_;
};

}  // namespace steno::sql
