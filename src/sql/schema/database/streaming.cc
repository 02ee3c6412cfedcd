#include "sql/schema/database/streaming.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/changes/log_format.h"
#include "sql/changes/stream_catalog.h"
#include "sql/exec/write/open_writers.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Returns null if the table does not exist.
Task<SqlResult<TablePtr>> ReadTableIfAny(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
  const auto relation = stored.has_value() ? RelationOf(*std::move(stored)) : std::nullopt;
  co_return relation.has_value() ? AsTable(*relation) : nullptr;
}

// Whether a slot can stream the table under these publications.
Task<SqlResult<bool>> IsCaptured(DescriptorId id, Capture capture, const Publications* publications,
                                 SchemaContext* context) {
  while (id != 0) {
    CO_ASSIGN_OR_RETURN(const TablePtr table, co_await ReadTableIfAny(id, context));
    if (table == nullptr) break;
    if (capture == Capture::kAllTables || IsInAnyOf(*publications, *table)) co_return true;
    id = table->partition_of;
  }
  co_return false;
}

// Whether this transaction has made the table, or emptied it, and has then put rows into it.
Task<SqlResult<bool>> IsNewAndFilled(const TableDescriptor* table, SchemaContext* context) {
  for (const IndexDescriptor& index : table->indexes) {
    const bool is_new = context->changes->private_indexes.contains({table->id, index.id});
    if (!index.primary || !is_new) continue;
    kv::ScanOptions options;
    options.max_rows = 1;
    for (kv::Span span = kv::keys::IndexSpan(table->key_id(), index.id);;) {
      const auto page = co_await context->txn->Scan(span, options);
      if (!page.has_value()) co_return FromKvError(page.error());
      if (!page->rows.rows.empty()) co_return true;
      if (!page->resume.has_value()) break;
      span.start = *page->resume;
    }
  }
  co_return false;
}

// Whether a stream may need rows that the transaction has not logged, because its slot began after
// they were written. It would not look for them if the table had a mark, so the log's maintenance
// sets that after the commit. `before`: the earlier publications, or null if they are the same.
Task<SqlResult<bool>> OwesRows(const TableDescriptor* table, Capture capture,
                               const Publications* before, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const bool filled, co_await IsNewAndFilled(table, context));
  if (!filled || before == nullptr) co_return filled;
  CO_ASSIGN_OR_RETURN(const bool owes, co_await IsCaptured(table->id, capture, before, context));
  if (owes) co_return true;
  // A slot of all tables would need the rows. With this read, the commit fails if one is created.
  const auto read = co_await context->txn->Get(CaptureKey(table->database_id), kv::GetOptions());
  if (!read.has_value()) co_return FromKvError(read.error());
  co_return false;
}

Task<SqlStatus> MarkEach(std::vector<DescriptorId> ids, Capture capture, const Publications* before,
                         SchemaContext* context) {
  while (!ids.empty()) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(ids.back(), context));
    ids.pop_back();
    if (table.streamed || context->changes->unmarked.contains(table.id)) continue;
    for (const Partition& partition : table.partitioning.partitions) ids.push_back(partition.id);
    CO_ASSIGN_OR_RETURN(const bool is_kept_out, co_await ReadIsKeptOutOfLog(&table, context->txn));
    if (is_kept_out) continue;
    CO_ASSIGN_OR_RETURN(const bool owes, co_await OwesRows(&table, capture, before, context));
    if (owes) continue;
    table.streamed = true;
    PutTable(std::move(table), context);
  }
  co_return SqlStatus();
}

Task<SqlStatus> MarkWithPartitions(std::vector<DescriptorId> ids, Capture capture,
                                   const Publications* before, SchemaContext* context) {
  // A mark reads no rows, and needs no privilege on the table.
  const TableLocking locking = std::exchange(context->table_locks.when, TableLocking::kLast);
  const SqlStatus marked = co_await MarkEach(std::move(ids), capture, before, context);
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

bool AnyOverlaps(const std::vector<kv::Span>& spans, const kv::Span& span) {
  return std::ranges::any_of(spans, [&span](const kv::Span& one) { return one.Overlaps(span); });
}

Task<SqlResult<bool>> HasUnloggedChanges(const TableDescriptor* table,
                                         const Tablespaces* tablespaces, SchemaContext* context) {
  const SchemaChanges& changes = *context->changes;
  // A table that has moved into or out of regions may have changes in either place.
  if (changes.unmarked.contains(table->id)) co_return true;
  for (const auto& [id, other] : *tablespaces) {
    if (id == table->tablespace || id == kv::kDefaultTablespace) continue;
    const kv::Span former = kv::keys::TableSpan({id, table->id});
    if (!other.goal.regions.empty() && AnyOverlaps(changes.dropped, former)) co_return true;
  }
  if (!IsKeptOutOfLog(*table, *tablespaces)) co_return false;
  const bool is_private = changes.private_indexes.contains({table->id, table->primary().id});
  if (is_private && table->truncations != 0) co_return true;
  if (context->txn->HasBufferedWriteIn(kv::keys::TableSpan(table->key_id()))) co_return true;
  co_return co_await IsNewAndFilled(table, context);
}

// What a publication sends of one table.
struct PublishedPart {
  DescriptorId as_table = 0;
  uint8_t actions = 0;
  bool with_generated = false;
  std::vector<uint32_t> columns = {};
  StoredSql filter = {};

  bool operator==(const PublishedPart&) const = default;
};
using PublishedParts = std::map<std::string, PublishedPart>;  // by publication

// By the id of the stored table.
std::map<DescriptorId, PublishedParts> PublishedPartsIn(const CatalogSnapshot& catalog,
                                                        DescriptorId database, Capture capture) {
  Publications publications = PublicationsOf(catalog, database);
  if (capture == Capture::kAllTables) publications.emplace_back().all_tables = true;
  std::map<DescriptorId, PublishedParts> parts;
  for (const Publication& publication : publications) {
    for (const Coverage& coverage : CoverageOf(catalog, database, publication)) {
      PublishedPart& part = parts[coverage.stored->id][publication.name];
      part = {coverage.published->id, publication.actions, coverage.with_generated};
      if (coverage.entry == nullptr) continue;
      part.columns = coverage.entry->columns;
      part.filter = coverage.entry->filter;
    }
  }
  return parts;
}

bool KeepsParts(const PublishedParts& before, const PublishedParts& after) {
  return std::ranges::all_of(before, [&after](const auto& part) {
    return after.contains(part.first) && after.at(part.first) == part.second;
  });
}

// Whether changes are left in a rewritten table's old rows, where streams read them with the
// publications from before the transaction.
bool LeavesChangesToOldPublications(const TableDescriptor& before, const TableDescriptor& after,
                                    const kv::Txn& txn) {
  const kv::Key publications = kv::keys::Access(kPublicationsKind, before.database_id);
  return before.primary().id != after.primary().id && before.truncations == after.truncations &&
         txn.HasBufferedWriteIn(kv::keys::IndexSpan(before.key_id(), before.primary().id)) &&
         txn.HasBufferedWriteIn({publications, publications + '\0'});
}

// Whether a slot can stream the table without this transaction's DDL.
Task<SqlResult<bool>> WasPublished(const TableDescriptor* table, Capture capture,
                                   SchemaContext* context) {
  const auto txn = context->db->Begin({.label = "replication", .read_only = true});
  const auto catalog =
      co_await context->catalog->LoadSnapshot(txn.get(), Catalog::Dependence::kNone);
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(catalog);
  co_return PublishedPartsIn(**catalog, table->database_id, capture).contains(table->id);
}

SqlError CannotStream(std::string_view mistake, const TableDescriptor& table) {
  return errors::FeatureNotSupported("replication slots could " + std::string(mistake) +
                                     " this transaction's changes to table \"" + table.name + "\"")
      .WithDetail("Changes in a tablespace with regions are not logged.")
      .WithHint("Commit them before this statement.");
}

}  // namespace

Task<SqlStatus> MarkStreamedTables(SchemaContext* context) {
  if (context->writers != nullptr) context->writers->log().NoteSchemaChange();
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
  CO_ASSIGN_OR_RETURN(const Capture capture, co_await ReadCapture(context->db, database));
  if (capture == Capture::kNone) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Publications publications,
                      co_await ReadPublications(database, /*lock=*/false, context->txn));
  std::vector<DescriptorId> captured;
  for (const DescriptorId id : ids) {
    CO_ASSIGN_OR_RETURN(const bool found, co_await IsCaptured(id, capture, &publications, context));
    if (found) captured.push_back(id);
  }
  co_return co_await MarkWithPartitions(std::move(captured), capture, nullptr, context);
}

Task<SqlStatus> MarkPublishedTables(const Publications* before, SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const Capture capture, co_await ReadCapture(context->db, database));
  if (capture == Capture::kNone) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Publications publications,
                      co_await ReadPublications(database, /*lock=*/false, context->txn));
  std::vector<DescriptorId> added;
  std::ranges::set_difference(PublishedObjects(publications, database),
                              PublishedObjects(*before, database), std::back_inserter(added));
  CO_ASSIGN_OR_RETURN(auto tables, co_await FindUnmarked(std::move(added), context->txn));
  co_return co_await MarkWithPartitions(std::move(tables), capture, before, context);
}

Task<SqlResult<bool>> ReadIsKeptOutOfLog(const TableDescriptor* table, kv::Txn* txn) {
  if (table->tablespace == kv::kDefaultTablespace) co_return false;
  CO_ASSIGN_OR_RETURN(const Tablespace own, co_await ReadTablespace(txn, table->tablespace));
  co_return IsKeptOutOfLog(*table, {{table->tablespace, own}});
}

Task<SqlStatus> UnmarkIfKeptOutOfLog(TableDescriptor* table, SchemaContext* context) {
  if (!table->streamed) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const bool is_kept_out, co_await ReadIsKeptOutOfLog(table, context->txn));
  if (!is_kept_out) co_return SqlStatus();
  table->streamed = false;
  context->changes->unmarked.insert(table->id);
  co_return SqlStatus();
}

// It takes no table locks, so a concurrent writer fails its commit, as after any new mark.
// Its commit validates this scan, and a mark's validates the tablespace, so no mark is missed.
Task<SqlStatus> UnmarkAllKeptOutOfLog(SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await context->catalog->LoadSnapshot(context->txn));
  CO_ASSIGN_OR_RETURN(const Tablespaces tablespaces, co_await ReadTablespaces(context->txn));
  for (const TablePtr& table : snapshot->tables) {
    if (!table->streamed || !IsKeptOutOfLog(*table, tablespaces)) continue;
    CO_ASSIGN_OR_RETURN(auto stored,
                        co_await Catalog::ReadDescriptor(context->txn, table->id, /*lock=*/true));
    if (!stored.has_value()) continue;
    auto& locked = std::get<TableDescriptor>(*stored);
    locked.streamed = false;
    ++locked.version;
    PutDescriptor(context->txn, *stored);
    context->changes->changed = true;
  }
  co_return SqlStatus();
}

Task<SqlResult<UnloggedChanges>> FindUnloggedChanges(SchemaContext* context) {
  UnloggedChanges found;
  kv::Txn* const txn = context->txn;
  const kv::Span named = kv::keys::NamedTablespaces();
  if (!txn->HasBufferedWriteIn(named) && !AnyOverlaps(context->changes->created, named) &&
      !AnyOverlaps(context->changes->dropped, named)) {
    co_return found;
  }
  const DescriptorId database = context->scope.database_id;
  // With this read, the commit fails if a slot is created that would need more.
  const auto read = co_await txn->Get(CaptureKey(database), kv::GetOptions());
  if (!read.has_value()) co_return FromKvError(read.error());
  CO_ASSIGN_OR_RETURN(found.capture, co_await ReadCapture(context->db, database));
  if (found.capture == Capture::kNone) co_return found;
  CO_ASSIGN_OR_RETURN(found.catalog,
                      co_await context->catalog->LoadSnapshot(txn, Catalog::Dependence::kNone));
  found.has_earlier_ddl = txn->HasBufferedWriteIn(DecodingCatalogSpan());
  const Tablespaces tablespaces = TablespacesOf(*found.catalog);
  for (const TablePtr& table : found.catalog->tables) {
    if (table->database_id != database || !IsPublishable(*table) || table->is_partitioned())
      continue;
    CO_ASSIGN_OR_RETURN(const bool has_changes,
                        co_await HasUnloggedChanges(table.get(), &tablespaces, context));
    if (has_changes) found.tables.insert(table->id);
  }
  co_return found;
}

Task<SqlStatus> CheckStillStreamed(const UnloggedChanges* changes, SchemaContext* context) {
  if (changes->tables.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(
                                              context->txn, Catalog::Dependence::kNone));
  auto before = PublishedPartsIn(*changes->catalog, context->scope.database_id, changes->capture);
  auto after = PublishedPartsIn(*catalog, context->scope.database_id, changes->capture);
  for (const TablePtr& table : changes->catalog->tables) {
    if (!changes->tables.contains(table->id)) continue;
    const auto now = std::ranges::find(catalog->tables, table->id, &TableDescriptor::id);
    // Streams read a dropped table with the catalog from before the transaction.
    if (now == catalog->tables.end()) {
      if (!changes->has_earlier_ddl) continue;
      if (before.contains(table->id)) co_return CannotStream("miss", *table);
      CO_ASSIGN_OR_RETURN(const bool was_published,
                          co_await WasPublished(table.get(), changes->capture, context));
      if (was_published) co_return CannotStream("wrongly send", *table);
    } else if (before.contains(table->id)) {
      if (!KeepsParts(before[table->id], after[table->id]) ||
          LeavesChangesToOldPublications(*table, **now, *context->txn)) {
        co_return CannotStream("miss", *table);
      }
      // It may have left its regions. With a mark, streams would look for its changes in the log.
      context->changes->unmarked.insert(table->id);
    }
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
  if (AppendLeadingEntry(context->txn, context->scope.database_id, bytes)) return;
  context->writers->log().Append(context->txn, context->scope.database_id, bytes);
}

}  // namespace steno::sql
