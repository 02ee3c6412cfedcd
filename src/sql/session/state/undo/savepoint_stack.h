// SavepointStack: the open savepoints of a transaction. The level of a savepoint is the value of
// depth() while it is the innermost. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sql/schema/schema_change.h"
#include "sql/session/state/undo/undoable_state.h"

namespace steno::sql {

class SavepointStack {
 public:
  // All outlive it.
  SavepointStack(const TransactionParts* parts, UndoableState* state, SchemaChanges* changes)
      : parts_(*parts), state_(*state), changes_(*changes) {}

  size_t depth() const { return stack_.size(); }
  bool empty() const { return stack_.empty(); }
  void Push(std::string name, SessionTxn* kv);
  // Returns the level of the innermost one of that name. 3B001.
  SqlResult<size_t> Find(const std::string& name) const;
  // For work that belongs outside the savepoints above `level`, but has just run inside them: a
  // rollback to them keeps the advisory locks that were taken since `before`, and with `rows` all
  // row locks.
  void KeepLocks(size_t level, const SessionLocks::TransactionCounts& before, bool rows,
                 SessionTxn* kv);
  // Returns to the transaction's own modes, which a READ ONLY inside a savepoint is no part of.
  void RestoreModes();
  // Like SessionTxn::written_bytes, but without the writes that were rolled back to a savepoint.
  // Only its differences have a meaning.
  int64_t KeptBytes(const SessionTxn* kv) const;
  // Forgets all savepoints. Returns the spans of the tables and indexes whose creation was rolled
  // back, which are garbage whether or not the transaction has committed.
  std::vector<kv::Span> EndTransaction();

 private:
  // It ends savepoints, together with what the rest of the session has done in them.
  friend class Subtransactions;

  struct Entry {
    std::string name;
    kv::SavepointToken token;
    UndoableState::Checkpoint state;
    SchemaChanges changes;
    kv::LockMarkPtr row_locks;  // null: the transaction was over
    TableUses::Mark table_locks;
    SessionLocks::TransactionCounts advisory_locks;
    int64_t kept_bytes = 0;
  };

  // Ends the savepoint and those inside it.
  void Release(size_t level, SessionTxn* kv);
  // Undoes what was done since the savepoint, which stays. REQUIRES: `kv` is alive.
  void RollbackTo(size_t level, SessionTxn* kv);
  void Truncate(size_t count, SessionTxn* kv);

  const TransactionParts& parts_;
  UndoableState& state_;
  SchemaChanges& changes_;
  std::vector<Entry> stack_;
  std::vector<kv::Span> garbage_;
  int64_t undone_bytes_ = 0;
};

}  // namespace steno::sql
