#include "sql/exec/write/row_log.h"

#include <utility>

#include "sql/catalog/replication/fall_back.h"
#include "sql/exec/charges.h"
#include "sql/exec/row_writer.h"

namespace steno::sql {

void RowLog::Add(const TableDescriptor& table, const Row* old_row, const Row* new_row,
                 UpdatePart part) {
  constexpr size_t kCollectedBytesMax = 256 << 10;
  if (!table.streamed) return;
  CHECK(context_.writers != nullptr) << "only a session can write to a streamed table";
  using Kind = LogEntry::Kind;
  LogEntry entry{.kind = old_row == nullptr   ? Kind::kInsert
                         : new_row == nullptr ? Kind::kDelete
                                              : Kind::kUpdate,
                 .flags = static_cast<uint8_t>(part),
                 .tables = {table.id},
                 .is_replicated = context_.writers->log().is_replicated()};
  if (new_row != nullptr) {
    entry.key = PrimaryKeyOf(table, *new_row);
    entry.value = PrimaryValueOf(table, *new_row);
  }
  if (old_row != nullptr) {
    entry.old_key = PrimaryKeyOf(table, *old_row);
    entry.old_value = PrimaryValueOf(table, *old_row);
    if (entry.old_key == entry.key) entry.old_key.clear();
  }
  if (log_ != OperationLogOf(table)) Flush();
  log_ = OperationLogOf(table);
  AppendLogEntry(entry, &entries_);
  if (entries_.size() >= kCollectedBytesMax) Flush();
}

void RowLog::Flush() {
  if (entries_.empty()) return;
  context_.writers->log().Append(context_.txn, log_, std::exchange(entries_, {}));
}

Task<SqlStatus> RowWriter::CheckFitsSubscriber(std::span<const Row> rows,
                                               std::span<const Row> old_rows) const {
  return CheckFitsFallBack(table_.get(), rows, old_rows, context_->txn);
}

void RowWriter::LogInserts(std::span<const Row> rows) {
  if (!logs_inserts_ || !table_->streamed) return;
  RowLog log(context_);
  for (const Row& row : rows) log.Add(*table_, nullptr, &row);
  log.Flush();
}

std::vector<MovedKeys> RowWriter::MovedKeysOf(std::span<const Row> old_rows,
                                              std::span<const Row> new_rows) const {
  std::vector<MovedKeys> keys(new_rows.size());
  for (UniqueEntry& old : UniqueEntriesOf(old_rows)) {
    keys[old.row].freed.push_back(std::move(old.key));
  }
  for (UniqueEntry& now : UniqueEntriesOf(new_rows)) {
    keys[now.row].taken.push_back(std::move(now.key));
  }
  return keys;
}

SqlStatus RowWriter::LogUpdates(std::span<const Row> old_rows, std::span<const Row> new_rows,
                                bool keys_move) {
  if (!table_->streamed) return {};
  std::vector<MovedKeys> keys =
      keys_move ? MovedKeysOf(old_rows, new_rows) : std::vector<MovedKeys>(new_rows.size());
  Exclusions::Vacated vacated;
  exclusions_.AddVacated(old_rows, new_rows, 0, &vacated);
  for (size_t i = 0; i < new_rows.size() && !vacated.empty(); ++i) {
    ASSIGN_OR_RETURN(keys[i].follows, exclusions_.UpdatesBefore(new_rows[i], vacated));
  }
  RowLog log(context_);
  for (const auto& [row, part] : OrderUpdates(std::move(keys))) {
    log.Add(*table_, &old_rows[row], &new_rows[row], part);
  }
  log.Flush();
  return {};
}

// A change stream must not show a row taking a key or a range before the update that frees it.
bool RowWriter::MustLogAtEnd(std::span<const Row> old_rows, std::span<const Row> new_rows) const {
  return in_chunks() && table_->streamed &&
         (!postponed_->empty() || exclusions_.Vacates(old_rows, new_rows));
}

// Ordering them takes the unique keys and exclusion entries of all rows in memory.
SqlStatus RowWriter::LogUpdates(const RowPairs& rows) {
  constexpr int64_t kOrderedKeyBytes = 128;
  if (!table_->streamed) return {};
  Charges charges(context_);
  std::vector<MovedKeys> keys;
  Exclusions::Vacated vacated;
  for (size_t next = 0; next < rows.size();) {
    ASSIGN_OR_RETURN(const RowPairs::Chunk chunk, rows.Get(&next));
    Exclusions::Vacated more;
    exclusions_.AddVacated(chunk.old_rows, chunk.new_rows, keys.size(), &more);
    for (const auto& [key, entry] : more) {
      RETURN_IF_ERROR(charges.Add(kOrderedKeyBytes + std::ssize(key) + BytesOf(entry.row)));
    }
    vacated.merge(more);
    for (MovedKeys& moved : MovedKeysOf(chunk.old_rows, chunk.new_rows)) {
      for (const kv::Key& key : moved.taken) {
        RETURN_IF_ERROR(charges.Add(kOrderedKeyBytes + (2 * std::ssize(key))));
      }
      keys.push_back(std::move(moved));
    }
  }
  for (size_t i = 0; i < keys.size() && !vacated.empty(); ++i) {
    ASSIGN_OR_RETURN(const Row* const new_row, rows.new_rows().Peek(i));
    ASSIGN_OR_RETURN(keys[i].follows, exclusions_.UpdatesBefore(*new_row, vacated));
  }
  RowLog log(context_);
  for (const auto& [row, part] : OrderUpdates(std::move(keys))) {
    ASSIGN_OR_RETURN(const Row* const old_row, rows.old_rows().Peek(row));
    ASSIGN_OR_RETURN(const Row* const new_row, rows.new_rows().Peek(row));
    log.Add(*table_, old_row, new_row, part);
  }
  log.Flush();
  return {};
}

}  // namespace steno::sql
