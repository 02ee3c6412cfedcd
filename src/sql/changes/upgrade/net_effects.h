// Infers a commit's row changes from its changed keys. This folder serves only positions from
// before cluster format 9, where a table that a slot streams may be missing from the operation log.
//
// The keys show only a transaction's net effect, not the order of its statements. A consumer checks
// unique keys row by row, so deletes come first, then updates (update_order.h), then inserts.
#pragma once

#include <span>
#include <vector>

#include "sql/changes/row_changes.h"

namespace steno::sql {

inline constexpr RowOp kApplyOrder[] = {RowOp::kDelete, RowOp::kUpdate, RowOp::kInsert};

// Returns the published changes of a whole transaction. XX001, and the errors of row filters.
SqlResult<std::vector<RowChange>> OrderTransaction(std::span<const StreamChange> changes);

// For a transaction that does not fit in memory and is read once for each of kApplyOrder: returns
// what `changes` contribute to `pass`. Every update of a unique key becomes a delete and an insert.
SqlResult<std::vector<RowChange>> ChangesOfPass(const StreamTable& table,
                                                std::span<const kv::Change> changes, RowOp pass);

}  // namespace steno::sql
