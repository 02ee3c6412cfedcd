// From the changed keys of one commit to row changes, in an order that a consumer can apply.
//
// Only a transaction's net effect is stored, not the order of its statements. A consumer checks
// unique keys row by row, so deletes come first, then updates, then inserts; and an update that
// takes a unique key comes after the one that frees it. In a cycle, one update becomes a delete
// and an insert.
#pragma once

#include <span>
#include <vector>

#include "sql/changes/change_window.h"
#include "sql/changes/stream_catalog.h"

namespace steno::sql {

// The rows have the layout of StreamTable::published.
struct RowChange {
  const StreamTable* table = nullptr;
  RowOp op = RowOp::kInsert;
  Row old_row;  // not for kInsert
  Row new_row;  // not for kDelete
};

inline constexpr RowOp kApplyOrder[] = {RowOp::kDelete, RowOp::kUpdate, RowOp::kInsert};

// Returns the published changes of a whole transaction. XX001, and the errors of row filters.
SqlResult<std::vector<RowChange>> OrderTransaction(std::span<const StreamChange> changes);

// For a transaction that does not fit in memory and is read once for each of kApplyOrder: returns
// what `changes` contribute to `pass`. Every update of a unique key becomes a delete and an insert.
SqlResult<std::vector<RowChange>> ChangesOfPass(const StreamTable& table,
                                                std::span<const kv::Change> changes, RowOp pass);

}  // namespace steno::sql
