#include "sql/exec/row_log.h"

#include <utility>

#include "sql/catalog/streamed_tables.h"
#include "sql/exec/row_writer.h"

namespace steno::sql {

void RowLog::Add(const TableDescriptor& table, const Row* old_row, const Row* new_row,
                 UpdatePart part) {
  constexpr size_t kCollectedBytesMax = 256 << 10;
  if (!IsStreamed(table)) return;
  using Kind = LogEntry::Kind;
  LogEntry entry{.kind = old_row == nullptr   ? Kind::kInsert
                         : new_row == nullptr ? Kind::kDelete
                                              : Kind::kUpdate,
                 .flags = static_cast<uint8_t>(part),
                 .tables = {table.id}};
  if (new_row != nullptr) {
    entry.key = PrimaryKeyOf(table, *new_row);
    entry.value = PrimaryValueOf(table, *new_row);
  }
  if (old_row != nullptr) {
    entry.old_key = PrimaryKeyOf(table, *old_row);
    entry.old_value = PrimaryValueOf(table, *old_row);
    if (entry.old_key == entry.key) entry.old_key.clear();
  }
  database_ = table.database_id;
  AppendLogEntry(entry, &entries_);
  if (entries_.size() >= kCollectedBytesMax) Flush();
}

void RowLog::Flush() {
  if (entries_.empty()) return;
  CHECK(context_.writers != nullptr) << "only a session can write to a streamed table";
  context_.writers->log().Append(context_.txn, database_, std::exchange(entries_, {}));
}

void RowWriter::LogInserts(std::span<const Row> rows) {
  if (!logs_inserts_ || !IsStreamed(*table_)) return;
  RowLog log(context_);
  for (const Row& row : rows) log.Add(*table_, nullptr, &row);
  log.Flush();
}

void RowWriter::LogUpdates(std::span<const Row> old_rows, std::span<const Row> new_rows,
                           bool keys_move) {
  if (!IsStreamed(*table_)) return;
  std::vector<MovedKeys> keys(new_rows.size());
  if (keys_move) {
    for (UniqueEntry& old : UniqueEntriesOf(old_rows)) {
      keys[old.row].freed.push_back(std::move(old.key));
    }
    for (UniqueEntry& now : UniqueEntriesOf(new_rows)) {
      keys[now.row].taken.push_back(std::move(now.key));
    }
  }
  RowLog log(context_);
  for (const auto& [row, part] : OrderUpdates(std::move(keys))) {
    log.Add(*table_, &old_rows[row], &new_rows[row], part);
  }
  log.Flush();
}

}  // namespace steno::sql
