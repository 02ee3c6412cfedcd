#include "sql/schema/database/streaming.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/catalog/upgrade/steps.h"
#include "sql/changes/log_format.h"
#include "sql/changes/stream_catalog.h"
#include "sql/exec/write/open_writers.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Returns null if the table does not exist.
Task<SqlResult<TablePtr>> ReadTableIfAny(DescriptorId id, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(auto stored, co_await Catalog::ReadDescriptor(txn, id, /*lock=*/false));
  const auto relation = stored.has_value() ? RelationOf(*std::move(stored)) : std::nullopt;
  co_return relation.has_value() ? AsTable(*relation) : nullptr;
}

// Returns the database's present capture, and makes the commit fail if that changes. Otherwise a
// new slot could miss a table of this transaction, and a mark could outlive the log's maintenance.
Task<SqlResult<Capture>> DependOnCapture(SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  const auto read = co_await context->txn->Get(CaptureKey(database), kv::GetOptions());
  if (!read.has_value()) co_return FromKvError(read.error());
  co_return co_await ReadCapture(context->db, database);
}

Task<SqlStatus> MarkEach(std::vector<DescriptorId> ids, SchemaContext* context) {
  while (!ids.empty()) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(ids.back(), context));
    ids.pop_back();
    if (table.streamed || context->changes->unmarked.contains(table.id)) continue;
    for (const Partition& partition : table.partitioning.partitions) ids.push_back(partition.id);
    CO_RETURN_IF_ERROR(co_await SetStreamedMark(&table, context->txn));
    if (table.streamed) PutTable(std::move(table), context);
  }
  co_return SqlStatus();
}

Task<SqlStatus> MarkWithPartitions(std::vector<DescriptorId> ids, SchemaContext* context) {
  // A mark reads no rows, and needs no privilege on the table.
  const TableLocking locking = std::exchange(context->table_locks.when, TableLocking::kLast);
  const SqlStatus marked = co_await MarkEach(std::move(ids), context);
  context->table_locks.when = locking;
  co_return marked;
}

// What publications name. With FOR ALL TABLES, that is the database.
std::set<DescriptorId> PublishedObjects(const Publications& publications, DescriptorId database) {
  std::set<DescriptorId> ids;
  for (const Publication& publication : publications) {
    if (publication.all_tables) ids.insert(database);
    for (const Publication::Schema& entry : publication.schemas) ids.insert(entry.schema);
    for (const Publication::Table& entry : publication.tables) ids.insert(entry.table);
  }
  return ids;
}

// Returns the tables without a mark among these databases, schemas and tables and what is in them.
// It reads nothing else, so that other DDL does not fail the transaction.
Task<SqlResult<std::vector<DescriptorId>>> FindUnmarked(std::vector<DescriptorId> ids,
                                                        kv::Txn* txn) {
  std::set<DescriptorId> unmarked;
  while (!ids.empty()) {
    const DescriptorId id = ids.back();
    ids.pop_back();
    CO_ASSIGN_OR_RETURN(const auto stored,
                        co_await Catalog::ReadDescriptor(txn, id, /*lock=*/false));
    if (!stored.has_value()) continue;
    if (const auto* const table = std::get_if<TableDescriptor>(&*stored)) {
      if (IsPublishable(*table) && !table->streamed) unmarked.insert(id);
      for (const Partition& partition : table->partitioning.partitions) ids.push_back(partition.id);
      continue;
    }
    CO_ASSIGN_OR_RETURN(const auto entries, co_await Catalog::ReadEntries(txn, id));
    for (const NamespaceEntry& entry : entries) {
      using Kind = NamespaceEntry::Kind;
      if (entry.kind == Kind::kSchema || entry.kind == Kind::kTable) ids.push_back(entry.id);
    }
  }
  co_return std::vector<DescriptorId>(unmarked.begin(), unmarked.end());
}

// Returns false if `entry` has to go to the operation log.
bool AppendLeadingEntry(kv::Txn* txn, DescriptorId database, std::string_view entry) {
  constexpr size_t kLeadingBytesMax = 256 << 10;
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

Task<SqlResult<bool>> ReadIsCaptured(DescriptorId id, Capture capture,
                                     const Publications* publications, kv::Txn* txn) {
  while (id != 0 && capture != Capture::kNone) {
    CO_ASSIGN_OR_RETURN(const TablePtr table, co_await ReadTableIfAny(id, txn));
    if (table == nullptr) break;
    if (capture == Capture::kAllTables || IsInAnyOf(*publications, *table)) co_return true;
    id = table->partition_of;
  }
  co_return false;
}

Task<SqlStatus> MarkStreamedTables(SchemaContext* context, bool may_add_tables) {
  if (context->writers != nullptr) context->writers->log().NoteSchemaChange();
  if (!may_add_tables) co_return SqlStatus();
  const DescriptorId database = context->scope.database_id;
  std::vector<DescriptorId> ids;
  for (const auto& [id, relation] : context->relations) {
    const TablePtr table = AsTable(relation);
    if (table != nullptr && IsPublishable(*table) && !table->streamed &&
        context->txn->HasBufferedWriteIn(kv::Span::Point(kv::keys::Descriptor(id)))) {
      ids.push_back(id);
    }
  }
  if (ids.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Capture capture, co_await DependOnCapture(context));
  if (capture == Capture::kNone) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Publications publications,
                      co_await ReadPublications(database, /*lock=*/false, context->txn));
  std::vector<DescriptorId> captured;
  for (const DescriptorId id : ids) {
    CO_ASSIGN_OR_RETURN(const bool found,
                        co_await ReadIsCaptured(id, capture, &publications, context->txn));
    if (found) captured.push_back(id);
  }
  co_return co_await MarkWithPartitions(std::move(captured), context);
}

Task<SqlStatus> MarkPublishedTables(const Publications* before, SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const Capture capture, co_await DependOnCapture(context));
  if (capture == Capture::kNone) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Publications publications,
                      co_await ReadPublications(database, /*lock=*/false, context->txn));
  std::vector<DescriptorId> added;
  std::ranges::set_difference(PublishedObjects(publications, database),
                              PublishedObjects(*before, database), std::back_inserter(added));
  CO_ASSIGN_OR_RETURN(auto tables, co_await FindUnmarked(std::move(added), context->txn));
  co_return co_await MarkWithPartitions(std::move(tables), context);
}

Task<SqlStatus> SetStreamedMark(TableDescriptor* table, kv::Txn* txn) {
  table->streamed = true;
  table->logs_in_tablespace = false;
  if (table->tablespace == kv::kDefaultTablespace) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Tablespace own, co_await ReadTablespace(txn, table->tablespace));
  if (!NeedsLogInTablespace(*table, {{table->tablespace, own}})) co_return SqlStatus();
  // The node's copy of the format may lag, and then the table would stay unlogged.
  const kv::KvResult<ClusterFormat> format = co_await ReadStoredFormat(txn);
  if (!format.has_value()) co_return FromKvError(format.error());
  table->streamed = table->logs_in_tablespace = *format >= ClusterFormat::kNinth;
  co_return SqlStatus();
}

Task<SqlStatus> RemarkMovedTable(TableDescriptor* table, SchemaContext* context) {
  if (!table->streamed) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await SetStreamedMark(table, context->txn));
  if (!table->streamed) context->changes->unmarked.insert(table->id);
  co_return SqlStatus();
}

// It takes no table locks, so a concurrent writer fails its commit, as after any new mark.
// Its commit validates this scan, and a mark's validates the tablespace, so no mark is missed.
Task<SqlStatus> RemarkConfinedTables(SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await context->catalog->LoadSnapshot(context->txn));
  CO_ASSIGN_OR_RETURN(const Tablespaces tablespaces, co_await ReadTablespaces(context->txn));
  for (const TablePtr& table : snapshot->tables) {
    if (!table->streamed || table->logs_in_tablespace) continue;
    if (!NeedsLogInTablespace(*table, tablespaces)) continue;
    CO_ASSIGN_OR_RETURN(auto stored,
                        co_await Catalog::ReadDescriptor(context->txn, table->id, /*lock=*/true));
    if (!stored.has_value()) continue;
    auto& locked = std::get<TableDescriptor>(*stored);
    CO_RETURN_IF_ERROR(co_await SetStreamedMark(&locked, context->txn));
    ++locked.version;
    PutDescriptor(context->txn, *stored);
    context->changes->changed = true;
  }
  co_return SqlStatus();
}

void LogTruncate(const ast::TruncateStatement& statement,
                 const std::vector<TableDescriptor>& tables, SchemaContext* context) {
  LogEntry entry{.kind = LogEntry::Kind::kTruncate};
  if (statement.behavior == ast::DropBehavior::kCascade) entry.flags |= LogEntry::kCascade;
  if (statement.restart_identity) entry.flags |= LogEntry::kRestartIdentity;
  for (const TableDescriptor& table : tables) {
    if (table.streamed) entry.tables.push_back(table.id);
  }
  if (entry.tables.empty()) return;
  CHECK(context->writers != nullptr) << "only a session can truncate a streamed table";
  entry.is_replicated = context->writers->log().is_replicated();
  std::string bytes;
  AppendLogEntry(entry, &bytes);
  OperationLog& log = context->writers->log();
  const DescriptorId database = context->scope.database_id;
  if (log.HasEntries(*context->txn, database) ||
      !AppendLeadingEntry(context->txn, database, bytes)) {
    log.Append(context->txn, {database}, bytes);
  }
}

}  // namespace steno::sql
