#include "sql/changes/upgrade/net_effects.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sql/expr/eval.h"

namespace steno::sql {
namespace {

SqlResult<std::vector<kv::Key>> UniqueKeysOf(const StreamTable& table, const kv::Key& key,
                                             const std::string& value) {
  ASSIGN_OR_RETURN(Row row, DecodeChangedRow(*table.stored_reader, key, value));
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

}  // namespace

SqlResult<std::vector<RowChange>> OrderTransaction(std::span<const StreamChange> changes) {
  std::vector<RowChange> rows;
  std::vector<RowChange> updates;
  std::vector<MovedKeys> keys;
  for (const StreamChange& one : changes) {
    ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeRowChange(*one.table, one.change));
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
    if (auto sent = PartOfChange(std::move(row), part)) rows.push_back(*std::move(sent));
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
    ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeRowChange(table, change));
    if (!row.has_value()) continue;
    if (row->op == RowOp::kUpdate && MaySplitUpdates(table)) {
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
