// Decodes and filters the changes of single rows.
#pragma once

#include <optional>
#include <string>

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

// The same for a change of a key of the primary index.
SqlResult<std::optional<RowChange>> DecodeRowChange(const StreamTable& table,
                                                    const kv::Change& change);
// Decodes an entry of the primary index. XX001.
SqlResult<Row> DecodeChangedRow(const RowReader& reader, const kv::Key& key,
                                const std::string& value);

// Whether the table publishes both deletes and inserts.
bool MaySplitUpdates(const StreamTable& table);
// The parts of an update are a delete and an insert, if MaySplitUpdates.
std::optional<RowChange> PartOfChange(RowChange row, UpdatePart part);

}  // namespace steno::sql
