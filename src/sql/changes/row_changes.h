// Row changes, from an entry of the operation log or from the changed keys of one commit.
//
// The keys show only a transaction's net effect, not the order of its statements. A consumer checks
// unique keys row by row, so deletes come first, then updates (update_order.h), then inserts.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "sql/changes/change_window.h"
#include "sql/changes/log_format.h"
#include "sql/changes/stream_catalog.h"

namespace steno::sql {

// The rows have the layout of StreamTable::published.
struct RowChange {
  const StreamTable* table = nullptr;
  RowOp op = RowOp::kInsert;
  Row old_row;  // not for kInsert
  Row new_row;  // not for kDelete
};

// Returns nullopt if the change is not published. XX001, and the errors of row filters.
SqlResult<std::optional<RowChange>> DecodeLoggedRow(const StreamTable& table,
                                                    const LogEntry& entry);

inline constexpr RowOp kApplyOrder[] = {RowOp::kDelete, RowOp::kUpdate, RowOp::kInsert};

// Returns the published changes of a whole transaction. XX001, and the errors of row filters.
SqlResult<std::vector<RowChange>> OrderTransaction(std::span<const StreamChange> changes);

// For a transaction that does not fit in memory and is read once for each of kApplyOrder: returns
// what `changes` contribute to `pass`. Every update of a unique key becomes a delete and an insert.
SqlResult<std::vector<RowChange>> ChangesOfPass(const StreamTable& table,
                                                std::span<const kv::Change> changes, RowOp pass);

}  // namespace steno::sql
