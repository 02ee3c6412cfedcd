// EarlyMoves: rows that reached their parent's new key before that foreign key's own action ran.
//
// If two foreign keys share a column, the action of one does the other's work too. That matters if
// parents take each other's keys, as with `SET id = id - 1`: the second action would find the moved
// rows under the old key of another parent, and move them again. Rows are tracked only then.
//
// Internal to this directory. Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sql/exec/charges.h"
#include "sql/exec/write/key_set.h"
#include "sql/plan/foreign_keys.h"

namespace steno::sql {

class EarlyMoves {
 public:
  // `context` outlives it.
  EarlyMoves(const ForeignKeys& keys, ExecContext* context);

  bool empty() const { return moves_.empty(); }
  void BeginAction();
  // Adds a parent's change to the current action.
  SqlStatus AddParent(const ForeignKey& key, const Row& old_values, const Row& new_values);
  // Returns whether the row has already made one of the current action's changes.
  SqlResult<bool> HasMoved(const ForeignKey& key, const Row& child) const;
  // Records what the current action does to the row's other foreign keys. 53200.
  SqlStatus AddChild(const ForeignKey& key, const Row& old_row, const Row& new_row);

 private:
  // By primary key. A move is encoded as the constraint, its old values and its new ones.
  using Moves = std::map<kv::Key, std::vector<std::string>>;

  ExecContext& context_;
  Charges charges_;
  const bool shares_columns_;
  bool reuses_keys_ = false;
  Moves moves_;
  // The rest belongs to the current action, whose rows may exchange primary keys.
  Moves changed_;
  std::optional<KeySet> parent_keys_;
  std::optional<KeySet> parent_moves_;
};

}  // namespace steno::sql
