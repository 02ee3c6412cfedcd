#include "sql/changes/row_changes.h"

#include <optional>
#include <utility>

#include "sql/expr/eval.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlResult<bool> PassesFilter(const ExprPtr& filter, const Row& row) {
  if (filter == nullptr) return true;
  EvalContext context;
  ASSIGN_OR_RETURN(const Datum result, EvaluateOn(*filter, row, context));
  return !result.is_null() && result.as_bool();
}

// An entry of the primary index; no row if `value` is null.
struct StoredRow {
  const kv::Key& key;
  const std::string* value;
};

// Returns nullopt if the change is not published. An update that moves a row into or out of the
// filter is an insert or a delete to the consumer.
SqlResult<std::optional<RowChange>> DecodeRows(const StreamTable& table, StoredRow before,
                                               StoredRow after) {
  RowChange row;
  row.table = &table;
  bool had = before.value != nullptr;
  bool has = after.value != nullptr;
  const auto op = [&] { return !had ? RowOp::kInsert : has ? RowOp::kUpdate : RowOp::kDelete; };
  if (!table.Publishes(op())) return std::optional<RowChange>();
  const ExprPtr& filter = table.filters[static_cast<size_t>(op())];
  if (had) {
    ASSIGN_OR_RETURN(row.old_row, DecodeChangedRow(*table.reader, before.key, *before.value));
    ASSIGN_OR_RETURN(had, PassesFilter(filter, row.old_row));
  }
  if (has) {
    ASSIGN_OR_RETURN(row.new_row, DecodeChangedRow(*table.reader, after.key, *after.value));
    ASSIGN_OR_RETURN(has, PassesFilter(filter, row.new_row));
  }
  row.op = op();
  return had || has ? std::optional(std::move(row)) : std::nullopt;
}

}  // namespace

SqlResult<Row> DecodeChangedRow(const RowReader& reader, const kv::Key& key,
                                const std::string& value) {
  Row row;
  if (!reader.Decode(key, value, &row)) return errors::DataCorrupted("a changed row is corrupt");
  return row;
}

SqlResult<std::optional<RowChange>> DecodeRowChange(const StreamTable& table,
                                                    const kv::Change& change) {
  return DecodeRows(table, {change.key, change.old_value ? &*change.old_value : nullptr},
                    {change.key, change.value ? &*change.value : nullptr});
}

bool MaySplitUpdates(const StreamTable& table) {
  return table.Publishes(RowOp::kDelete) && table.Publishes(RowOp::kInsert);
}

std::optional<RowChange> PartOfChange(RowChange row, UpdatePart part) {
  if (part == UpdatePart::kWhole) return row;
  const bool old_part = part == UpdatePart::kOldRow;
  if (row.op == RowOp::kUpdate && MaySplitUpdates(*row.table)) {
    row.op = old_part ? RowOp::kDelete : RowOp::kInsert;
  }
  if (old_part != (row.op == RowOp::kDelete)) return std::nullopt;
  return row;
}

SqlResult<std::optional<RowChange>> DecodeLoggedRow(const StreamTable& table,
                                                    const LogEntry& entry) {
  const StoredRow before{entry.old_key.empty() ? entry.key : entry.old_key,
                         entry.kind == LogEntry::Kind::kInsert ? nullptr : &entry.old_value};
  const StoredRow after{entry.key, entry.kind == LogEntry::Kind::kDelete ? nullptr : &entry.value};
  ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeRows(table, before, after));
  if (!row.has_value()) return row;
  return PartOfChange(*std::move(row), UpdatePart{entry.flags});
}

}  // namespace steno::sql
