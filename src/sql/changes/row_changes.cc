#include "sql/changes/row_changes.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sql/expr/eval.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlResult<Row> DecodeStored(const RowReader& reader, const kv::Key& key, const std::string& value) {
  Row row;
  if (!reader.Decode(key, value, &row)) return errors::DataCorrupted("a changed row is corrupt");
  return row;
}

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
    ASSIGN_OR_RETURN(row.old_row, DecodeStored(*table.reader, before.key, *before.value));
    ASSIGN_OR_RETURN(had, PassesFilter(filter, row.old_row));
  }
  if (has) {
    ASSIGN_OR_RETURN(row.new_row, DecodeStored(*table.reader, after.key, *after.value));
    ASSIGN_OR_RETURN(has, PassesFilter(filter, row.new_row));
  }
  row.op = op();
  return had || has ? std::optional(std::move(row)) : std::nullopt;
}

SqlResult<std::optional<RowChange>> DecodeChange(const StreamTable& table,
                                                 const kv::Change& change) {
  return DecodeRows(table, {change.key, change.old_value ? &*change.old_value : nullptr},
                    {change.key, change.value ? &*change.value : nullptr});
}

SqlResult<std::vector<kv::Key>> UniqueKeysOf(const StreamTable& table, const kv::Key& key,
                                             const std::string& value) {
  ASSIGN_OR_RETURN(Row row, DecodeStored(*table.stored_reader, key, value));
  for (const auto& [ordinal, input] : table.index_inputs) {
    EvalContext context;
    // It can fail only for a row that the index does not hold: the write would have failed too.
    const SqlResult<Datum> computed = EvaluateOn(*input, row, context);
    if (computed.has_value()) row[ordinal] = *computed;
  }
  std::vector<kv::Key> keys;
  for (const IndexDescriptor* index : table.unique_indexes) {
    if (!HasEntry(*table.stored, *index, row)) continue;
    IndexEntry entry = IndexEntryOf(*table.stored, *index, row);
    if (entry.must_be_unique) keys.push_back(std::move(entry.key));
  }
  return keys;
}

SqlResult<MovedKeys> MovedKeysOf(const StreamTable& table, const kv::Change& update) {
  MovedKeys keys;
  if (table.unique_indexes.empty()) return keys;
  ASSIGN_OR_RETURN(keys.freed, UniqueKeysOf(table, update.key, *update.old_value));
  ASSIGN_OR_RETURN(keys.taken, UniqueKeysOf(table, update.key, *update.value));
  return keys.freed == keys.taken ? MovedKeys() : keys;
}

bool MaySplit(const StreamTable& table) {
  return table.Publishes(RowOp::kDelete) && table.Publishes(RowOp::kInsert);
}

// The parts of an update are a delete and an insert, if both are published.
std::optional<RowChange> PartOf(RowChange row, UpdatePart part) {
  if (part == UpdatePart::kWhole) return row;
  const bool old_part = part == UpdatePart::kOldRow;
  if (row.op == RowOp::kUpdate && MaySplit(*row.table)) {
    row.op = old_part ? RowOp::kDelete : RowOp::kInsert;
  }
  if (old_part != (row.op == RowOp::kDelete)) return std::nullopt;
  return row;
}

}  // namespace

SqlResult<std::optional<RowChange>> DecodeLoggedRow(const StreamTable& table,
                                                    const LogEntry& entry) {
  const StoredRow before{entry.old_key.empty() ? entry.key : entry.old_key,
                         entry.kind == LogEntry::Kind::kInsert ? nullptr : &entry.old_value};
  const StoredRow after{entry.key, entry.kind == LogEntry::Kind::kDelete ? nullptr : &entry.value};
  ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeRows(table, before, after));
  if (!row.has_value()) return row;
  return PartOf(*std::move(row), UpdatePart{entry.flags});
}

SqlResult<std::vector<RowChange>> OrderTransaction(std::span<const StreamChange> changes) {
  std::vector<RowChange> rows;
  std::vector<RowChange> updates;
  std::vector<MovedKeys> keys;
  for (const StreamChange& one : changes) {
    ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeChange(*one.table, one.change));
    if (!row.has_value()) continue;
    if (row->op != RowOp::kUpdate || changes.size() == 1) {
      rows.push_back(*std::move(row));
      continue;
    }
    ASSIGN_OR_RETURN(keys.emplace_back(), MovedKeysOf(*one.table, one.change));
    updates.push_back(*std::move(row));
  }
  for (const auto& [update, part] : OrderUpdates(std::move(keys))) {
    RowChange row = part == UpdatePart::kOldRow ? updates[update] : std::move(updates[update]);
    if (auto sent = PartOf(std::move(row), part)) rows.push_back(*std::move(sent));
  }
  std::ranges::stable_sort(
      rows, {}, [](const RowChange& row) { return std::ranges::find(kApplyOrder, row.op); });
  return rows;
}

SqlResult<std::vector<RowChange>> ChangesOfPass(const StreamTable& table,
                                                std::span<const kv::Change> changes, RowOp pass) {
  std::vector<RowChange> rows;
  for (const kv::Change& change : changes) {
    if (!change.old_value.has_value() && pass != RowOp::kInsert) continue;
    if (!change.value.has_value() && pass != RowOp::kDelete) continue;
    ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeChange(table, change));
    if (!row.has_value()) continue;
    if (row->op == RowOp::kUpdate && MaySplit(table)) {
      ASSIGN_OR_RETURN(const MovedKeys keys, MovedKeysOf(table, change));
      if (keys.freed != keys.taken) {
        if (pass == RowOp::kUpdate) continue;
        row->op = pass;
      }
    }
    if (row->op == pass) rows.push_back(*std::move(row));
  }
  return rows;
}

}  // namespace steno::sql
