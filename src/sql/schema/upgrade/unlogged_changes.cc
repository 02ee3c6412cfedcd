#include "sql/schema/upgrade/unlogged_changes.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "kv/api/keys.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/changes/log_format.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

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
  if (!NeedsLogInTablespace(*table, *tablespaces)) co_return false;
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
      .WithDetail(
          "Changes in a tablespace with regions are logged only once the upgrade is finalized.")
      .WithHint("Commit them before this statement.");
}

}  // namespace

Task<SqlResult<UnloggedChanges>> FindUnloggedChanges(SchemaContext* context) {
  UnloggedChanges found;
  if (context->format >= ClusterFormat::kNinth) co_return found;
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

}  // namespace steno::sql
