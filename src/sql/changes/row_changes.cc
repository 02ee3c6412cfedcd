#include "sql/changes/row_changes.h"

#include <algorithm>
#include <map>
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

// Returns nullopt if the change is not published. An update that moves a row into or out of the
// filter is an insert or a delete to the consumer.
SqlResult<std::optional<RowChange>> DecodeChange(const StreamTable& table,
                                                 const kv::Change& change) {
  RowChange row;
  row.table = &table;
  bool had = change.old_value.has_value();
  bool has = change.value.has_value();
  const auto op = [&] { return !had ? RowOp::kInsert : has ? RowOp::kUpdate : RowOp::kDelete; };
  if (!table.Publishes(op())) return std::optional<RowChange>();
  const ExprPtr& filter = table.filters[static_cast<size_t>(op())];
  if (had) {
    ASSIGN_OR_RETURN(row.old_row, DecodeStored(*table.reader, change.key, *change.old_value));
    ASSIGN_OR_RETURN(had, PassesFilter(filter, row.old_row));
  }
  if (has) {
    ASSIGN_OR_RETURN(row.new_row, DecodeStored(*table.reader, change.key, *change.value));
    ASSIGN_OR_RETURN(has, PassesFilter(filter, row.new_row));
  }
  row.op = op();
  return had || has ? std::optional(std::move(row)) : std::nullopt;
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

// The unique keys that an update frees and takes; empty if they stay.
struct MovedKeys {
  std::vector<kv::Key> freed;
  std::vector<kv::Key> taken;
};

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

// Orders updates by a depth-first search from each to those that free the keys that it takes.
class UpdateOrder {
 public:
  void Add(RowChange row, MovedKeys keys) {
    for (kv::Key& key : keys.freed) freed_by_[std::move(key)] = updates_.size();
    updates_.push_back({std::move(row), std::move(keys.taken)});
  }

  void AppendTo(std::vector<RowChange>* out) {
    for (size_t root = 0; root < updates_.size(); ++root) {
      if (updates_[root].state == State::kWaiting) Visit(root, out);
    }
  }

 private:
  enum class State { kWaiting, kOnPath, kDone };
  struct Update {
    RowChange row;
    std::vector<kv::Key> needs;
    State state = State::kWaiting;
  };

  // Iterative: a chain can be as long as the transaction.
  void Visit(size_t root, std::vector<RowChange>* out) {
    std::vector<size_t> path = {root};
    while (!path.empty()) {
      Update& update = updates_[path.back()];
      update.state = State::kOnPath;
      if (update.needs.empty()) {
        update.state = State::kDone;
        out->push_back(std::move(update.row));
        path.pop_back();
        continue;
      }
      const auto holder = freed_by_.find(update.needs.back());
      update.needs.pop_back();
      if (holder == freed_by_.end() || holder->second == path.back()) continue;
      Update& other = updates_[holder->second];
      if (other.state == State::kWaiting) path.push_back(holder->second);
      if (other.state == State::kOnPath && other.row.op == RowOp::kUpdate &&
          MaySplit(*other.row.table)) {
        out->push_back({other.row.table, RowOp::kDelete, std::move(other.row.old_row), {}});
        other.row.op = RowOp::kInsert;
      }
    }
  }

  std::vector<Update> updates_;
  std::map<kv::Key, size_t> freed_by_;
};

}  // namespace

SqlResult<std::vector<RowChange>> OrderTransaction(std::span<const StreamChange> changes) {
  std::vector<RowChange> rows;
  UpdateOrder updates;
  for (const StreamChange& one : changes) {
    ASSIGN_OR_RETURN(std::optional<RowChange> row, DecodeChange(*one.table, one.change));
    if (!row.has_value()) continue;
    if (row->op != RowOp::kUpdate || changes.size() == 1) {
      rows.push_back(*std::move(row));
      continue;
    }
    ASSIGN_OR_RETURN(MovedKeys keys, MovedKeysOf(*one.table, one.change));
    updates.Add(*std::move(row), std::move(keys));
  }
  updates.AppendTo(&rows);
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
