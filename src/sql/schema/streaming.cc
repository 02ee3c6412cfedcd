#include "sql/schema/streaming.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/leading_entries.h"
#include "sql/catalog/replication_records.h"
#include "sql/catalog/streamed_tables.h"
#include "sql/changes/log_format.h"
#include "sql/changes/stream_catalog.h"
#include "sql/exec/open_writers.h"
#include "sql/schema/publications.h"
#include "sql/schema/statements.h"

namespace steno::sql {
namespace {

// Returns null if the table does not exist.
Task<SqlResult<TablePtr>> ReadTableIfAny(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
  const auto relation = stored.has_value() ? RelationOf(*std::move(stored)) : std::nullopt;
  co_return relation.has_value() ? AsTable(*relation) : nullptr;
}

// Returns those of `written` that a slot can stream.
Task<SqlResult<std::vector<DescriptorId>>> CapturedAmong(std::vector<DescriptorId> written,
                                                         Capture capture, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(
      const Publications publications,
      co_await ReadPublications(context->scope.database_id, /*lock=*/false, context->txn));
  std::vector<DescriptorId> captured;
  for (const DescriptorId id : written) {
    for (DescriptorId at = id; at != 0;) {
      CO_ASSIGN_OR_RETURN(const TablePtr table, co_await ReadTableIfAny(at, context));
      if (table == nullptr) break;
      const bool found = capture == Capture::kAllTables || IsInAnyOf(publications, *table);
      if (found) captured.push_back(id);
      at = found ? 0 : table->partition_of;
    }
  }
  co_return captured;
}

// Whether this transaction has made the table, or emptied it, and has then put rows into it.
Task<SqlResult<bool>> IsNewAndFilled(const TableDescriptor* table, SchemaContext* context) {
  for (const IndexDescriptor& index : table->indexes) {
    const bool is_new = context->changes->private_indexes.contains({table->id, index.id});
    if (!index.primary || !is_new) continue;
    kv::ScanOptions options;
    options.max_rows = 1;
    for (kv::Span span = kv::keys::IndexSpan(table->id, index.id);;) {
      const auto page = co_await context->txn->Scan(span, options);
      if (!page.has_value()) co_return FromKvError(page.error());
      if (!page->rows.rows.empty()) co_return true;
      if (!page->resume.has_value()) break;
      span.start = *page->resume;
    }
  }
  co_return false;
}

// `publishes`: the statement is what makes the tables streamed, so no stream needs earlier rows.
Task<SqlStatus> MarkWithPartitions(std::vector<DescriptorId> ids, bool publishes,
                                   SchemaContext* context) {
  while (!ids.empty()) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(ids.back(), context));
    ids.pop_back();
    if (IsStreamed(table)) continue;
    for (const Partition& partition : table.partitioning.partitions) ids.push_back(partition.id);
    if (!publishes) {
      // A slot may have begun since the rows were written. With a mark, its stream would look for
      // them in the log. The log's maintenance marks the table after the commit.
      CO_ASSIGN_OR_RETURN(const bool filled, co_await IsNewAndFilled(&table, context));
      if (filled) continue;
    }
    SetStreamed(&table, true);
    PutTable(std::move(table), context);
  }
  co_return SqlStatus();
}

// Returns false if `entry` has to go to the operation log.
bool AppendLeadingEntry(kv::Txn* txn, DescriptorId database, std::string_view entry) {
  constexpr size_t kLeadingBytesMax = 256 << 10;
  if (txn->HasBufferedWriteIn(OperationLogs())) return false;
  kv::Key key = LeadingEntriesKey(database, txn->id());
  std::string entries;
  std::string catalog;
  for (kv::Write& write : txn->BufferedWritesIn(DecodingCatalogSpan())) {
    std::string value = std::move(write.value).value_or("");
    if (write.key == key) {
      entries = std::move(value);
    } else {
      AppendLogEntry({.kind = LogEntry::Kind::kCatalog,
                      .key = std::move(write.key),
                      .value = std::move(value)},
                     &catalog);
    }
  }
  entries.append(catalog).append(entry);
  if (entries.size() > kLeadingBytesMax) return false;
  txn->Put(std::move(key), std::move(entries));
  return true;
}

}  // namespace

Task<SqlStatus> MarkStreamedTables(SchemaContext* context, bool all) {
  if (context->writers != nullptr) context->writers->log().NoteSchemaChange();
  const DescriptorId database = context->scope.database_id;
  std::vector<DescriptorId> ids;
  for (const auto& [id, relation] : context->relations) {
    const TablePtr table = AsTable(relation);
    if (table != nullptr && IsPublishable(*table) && !IsStreamed(*table) &&
        context->txn->HasBufferedWriteIn(kv::Span::Point(kv::keys::Descriptor(id)))) {
      ids.push_back(id);
    }
  }
  if (ids.empty() && !all) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Capture capture, co_await ReadCapture(context->db, database));
  if (capture == Capture::kNone) co_return SqlStatus();
  if (all) {
    CO_ASSIGN_OR_RETURN(const auto snapshot, co_await context->catalog->LoadSnapshot(context->txn));
    ids = MismarkedTables(*snapshot, database, capture).unmarked;
  } else {
    CO_ASSIGN_OR_RETURN(ids, co_await CapturedAmong(ids, capture, context));
  }
  // A mark reads no rows, and needs no privilege on the table.
  const TableLocking locking = std::exchange(context->locking, TableLocking::kLast);
  const bool publishes = all && capture == Capture::kPublishedTables;
  const SqlStatus marked = co_await MarkWithPartitions(std::move(ids), publishes, context);
  context->locking = locking;
  co_return marked;
}

void LogTruncate(const ast::TruncateStatement& statement,
                 const std::vector<TableDescriptor>& tables, SchemaContext* context) {
  LogEntry entry{.kind = LogEntry::Kind::kTruncate};
  if (statement.behavior == ast::DropBehavior::kCascade) entry.flags |= LogEntry::kCascade;
  if (statement.restart_identity) entry.flags |= LogEntry::kRestartIdentity;
  for (const TableDescriptor& table : tables) {
    if (IsStreamed(table)) entry.tables.push_back(table.id);
  }
  if (entry.tables.empty()) return;
  std::string bytes;
  AppendLogEntry(entry, &bytes);
  if (AppendLeadingEntry(context->txn, context->scope.database_id, bytes)) return;
  context->writers->log().Append(context->txn, context->scope.database_id, bytes);
}

}  // namespace steno::sql
