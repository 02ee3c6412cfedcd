// ReferenceKeeper: foreign keys of the rows that a statement writes.
//
//   rows written ──► parents looked up at once ──► missing ones wait for the end of the statement,
//                                                  as rows may refer to later ones
//   rows removed,  ──► the end of the statement: ON DELETE, ON UPDATE of who refers to them, and
//   what keys changed       these write in turn; then what still refers to nothing is an error
//
// What is DEFERRED waits for the commit instead (ExecHost::Defer). A check is always the
// same question: the key is not in the parent, and yet some row of the child has it.
//
// Actions, and the triggers that they fire, run as the owner of the referencing table.
//
// A parent's row is read for its presence alone (kv::GetOptions): others may update it meanwhile,
// and only who deletes it is in the way. At the weaker isolation levels the two wait for each
// other. Who deletes it reads the part of the child's index where rows with its key would be.
//
// Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/exec.h"
#include "sql/plan/foreign_keys.h"

namespace steno::sql {

// Asks that no row of the child refers to a key that the parent does not have. With `table`, asks
// instead that the row `values` conflicts with no other under a deferrable key or exclusion.
struct ReferenceCheck {
  std::shared_ptr<const ForeignKeys> keys;
  size_t key = 0;            // in keys->keys; with `table`, in its constraints
  Row values;                // of the parent's columns
  bool parent_left = false;  // the parent's row was changed or removed: for the error's text
  TablePtr table = nullptr;
  bool tells_key = true;  // with `table`: the error may show the values

  const ForeignKey& foreign_key() const { return keys->keys[key]; }
  const ConstraintDescriptor& constraint() const {
    return table != nullptr ? table->constraints[key] : foreign_key().constraint;
  }
};

// Returns the key under which the parent's index has a row with these values.
kv::Key ParentKey(const ForeignKey& key, const Row& values);

// 23503.
Task<SqlStatus> CheckReferences(std::vector<ReferenceCheck> checks, ExecContext* context);

class EarlyMoves;   // early_moves.h
class RowTriggers;  // row_triggers.h

class ReferenceKeeper {
 public:
  // `keys` may be null: then there is nothing to keep.
  ReferenceKeeper(std::shared_ptr<const ForeignKeys> keys, ExecContext* context)
      : keys_(std::move(keys)), context_(*context), checks_(RowStorageOf(*context)) {}

  bool idle() const { return keys_ == nullptr; }
  // The rows that are replaced or removed from now on belong to a new write. The actions of one
  // write read all children before they change one, and different writes are followed in order.
  void BeginWrite() { write_begin_ = left_.size(); }
  // What was written to a table, in full rows. REQUIRES: !idle().
  Task<SqlStatus> Added(const TableDescriptor* table, std::span<const Row> rows);
  // `exited`: the partitions that the rows move out of. For keys to these, the rows are deleted.
  Task<SqlStatus> Replaced(const TableDescriptor* table, std::span<const Row> old_rows,
                           std::span<const Row> new_rows,
                           std::span<const DescriptorId> exited = {});
  SqlStatus Removed(const TableDescriptor* table, std::span<const Row> rows);
  // At the end of the statement, when all else is written.
  Task<SqlStatus> Finish();

 private:
  // Keys that have left the parent. If they were changed, each is followed by its new values.
  struct Left {
    size_t key = 0;
    bool removed = false;
    RowBuffer values;
    size_t write = 0;  // the same for all of one write
  };

  SqlStatus AddLeft(size_t key, bool removed, Row values);
  SqlStatus AddRemoved(size_t key, std::span<const Row> rows);
  SqlStatus AddCheck(size_t key, Row values, bool parent_left);
  Task<SqlStatus> LockLeft(const std::vector<Left>* left);
  // Runs the actions, and leaves their checks and AFTER triggers to Finish.
  Task<SqlStatus> Cascade();
  Task<SqlStatus> RunChecks();
  // Makes those of a table whose rows go along or change with others.
  RowTriggers* TriggersOf(const ForeignKey& key, char event);
  Task<SqlStatus> LookUp(size_t key, std::vector<Row> values);
  Task<SqlStatus> RunAsOwnerOf(const TableDescriptor* table, std::function<Task<SqlStatus>()> work);
  Task<SqlStatus> FindChildren(Left left, EarlyMoves* early, RowBuffer* children);
  // Runs one action, for the keys that one write took from any partitions of the parent.
  Task<SqlStatus> Follow(std::vector<Left> left, EarlyMoves* early);
  Task<SqlStatus> RemoveChildren(const ForeignKey* key, RowBuffer children);
  // Returns the child's row after `action`. `now`: the parent's new key; null if it was removed.
  Task<SqlResult<Row>> ChildAfter(const ForeignKey* key, char action, Row child, const Row* now);
  // Each child is followed by its parent's new key, unless that was removed.
  Task<SqlStatus> ChangeChildren(const ForeignKey* key, char action, RowBuffer children,
                                 EarlyMoves* early);

  const std::shared_ptr<const ForeignKeys> keys_;
  ExecContext& context_;
  std::vector<std::shared_ptr<RowTriggers>> triggers_;
  std::vector<Left> left_;
  size_t write_begin_ = 0;  // in left_
  RowBuffer checks_;        // of a ReferenceCheck: values, key, parent_left
};

}  // namespace steno::sql
