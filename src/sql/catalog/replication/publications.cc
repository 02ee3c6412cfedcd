#include "sql/catalog/replication/publications.h"

#include <algorithm>
#include <set>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

constexpr uint8_t kPublicationsVersion = 1;

Publication ReadPublication(RecordReader& r) {
  Publication publication;
  publication.oid = r.Id();
  publication.name = r.String();
  publication.owner = r.Id();
  publication.all_tables = r.Bool();
  publication.via_root = r.Bool();
  publication.actions = r.U8();
  publication.tables = r.List([&] {
    return Publication::Table{r.Id(), r.Id(), r.Ids(),
                              StoredSql::Expression(r.String()).WithBpcharCasts(), r.Ids()};
  });
  publication.schemas = r.List([&] { return Publication::Schema{r.Id(), r.Id()}; });
  return publication;
}

}  // namespace

std::string EncodePublications(const Publications& publications) {
  RecordWriter w;
  w.U8(kPublicationsVersion);
  w.Varint(publications.size());
  for (const Publication& publication : publications) {
    w.Varint(publication.oid);
    w.String(publication.name);
    w.Varint(publication.owner);
    w.Bool(publication.all_tables);
    w.Bool(publication.via_root);
    w.U8(publication.actions);
    w.Varint(publication.tables.size());
    for (const Publication::Table& table : publication.tables) {
      w.Varint(table.oid);
      w.Varint(table.table);
      w.Ids(table.columns);
      w.String(table.filter.bytes());
      w.Ids(table.filter_columns);
    }
    w.Varint(publication.schemas.size());
    for (const Publication::Schema& schema : publication.schemas) {
      w.Varint(schema.oid);
      w.Varint(schema.schema);
    }
  }
  // Left out if it has the default.
  if (std::ranges::any_of(publications, &Publication::with_generated)) {
    for (const Publication& publication : publications) w.Bool(publication.with_generated);
  }
  return w.Take();
}

std::optional<Publications> DecodePublications(std::string_view bytes) {
  RecordReader r(bytes);
  r.Require(r.U8() == kPublicationsVersion);
  Publications publications = r.List([&] { return ReadPublication(r); });
  if (!r.AtEnd()) {
    for (Publication& publication : publications) publication.with_generated = r.Bool();
  }
  if (!r.AtEnd()) return std::nullopt;
  return publications;
}

const Publications& PublicationsOf(const CatalogSnapshot& snapshot, DescriptorId database) {
  static const auto* const none = new Publications();
  const auto found = snapshot.publications.find(database);
  return found == snapshot.publications.end() ? *none : *found->second;
}

const Publication* FindPublication(const Publications& publications, std::string_view name) {
  const auto found = std::ranges::find(publications, name, &Publication::name);
  return found == publications.end() ? nullptr : &*found;
}

bool IsPublishable(const TableDescriptor& table) {
  return table.id >= kFirstUserId && !IsTemporary(table.id) && !table.is_materialized_view();
}

bool Coverage::Publishes(const ColumnDescriptor& column) const {
  if (column.hidden || column.state != ElementState::kPublic) return false;
  if (entry != nullptr && !entry->columns.empty()) {
    return std::ranges::count(entry->columns, column.id) > 0;
  }
  return !column.computed || (with_generated && !column.is_virtual);
}

std::vector<Coverage> CoverageOf(const CatalogSnapshot& snapshot, DescriptorId database,
                                 const Publication& publication) {
  std::map<DescriptorId, TablePtr> tables;
  for (const TablePtr& table : snapshot.tables) {
    if (table->database_id == database && IsPublishable(*table)) tables[table->id] = table;
  }
  std::map<DescriptorId, const Publication::Table*> entries;
  for (const Publication::Table& entry : publication.tables) entries[entry.table] = &entry;
  const auto is_whole = [&](const TableDescriptor& table) {
    return publication.all_tables || std::ranges::count(publication.schemas, table.schema_id,
                                                        &Publication::Schema::schema) > 0;
  };
  std::vector<Coverage> covered;
  for (const auto& [id, stored] : tables) {
    // A root is published before it has partitions, so one without any counts as an empty table.
    const bool counts_as_leaf = publication.via_root && stored->partitioning.partitions.empty();
    if (stored->is_partitioned() && !counts_as_leaf) continue;
    Coverage coverage{
        .stored = stored, .published = nullptr, .with_generated = publication.with_generated};
    int level = 0;
    for (auto at = tables.find(id); at != tables.end(); ++level) {
      if (is_whole(*at->second) || entries.contains(at->first)) {
        coverage.published = publication.via_root ? at->second : stored;
        coverage.level = publication.via_root ? level : 0;
      }
      at = tables.find(at->second->partition_of);
    }
    if (coverage.published == nullptr) continue;
    const auto entry = entries.find(coverage.published->id);
    if (entry != entries.end() && !is_whole(*coverage.published)) coverage.entry = entry->second;
    covered.push_back(std::move(coverage));
  }
  return covered;
}

std::vector<Coverage> PublishedTablesOf(const CatalogSnapshot& snapshot, DescriptorId database,
                                        const Publication& publication) {
  std::vector<Coverage> distinct;
  std::set<DescriptorId> seen;
  for (Coverage& one : CoverageOf(snapshot, database, publication)) {
    if (seen.insert(one.published->id).second) distinct.push_back(std::move(one));
  }
  return distinct;
}

const IndexDescriptor* IdentityIndexOf(const TableDescriptor& table) {
  if (table.replica_identity == 'd') return table.HasHiddenKey() ? nullptr : &table.primary();
  if (table.replica_identity != 'i') return nullptr;
  const auto found = std::ranges::find(table.indexes, table.identity_index, &IndexDescriptor::oid);
  return found == table.indexes.end() ? nullptr : &*found;
}

}  // namespace steno::sql
