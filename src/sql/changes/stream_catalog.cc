#include "sql/changes/stream_catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <set>

#include "kv/api/keys.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/describe/definition_texts.h"
#include "sql/catalog/describe/no_session.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/deparse/view_texts.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Covering = std::vector<std::pair<const Publication*, Coverage>>;

// A snapshot lists tables and views, but not their row types.
std::optional<Relation> FindInSnapshot(const CatalogSnapshot& snapshot, DescriptorId id) {
  const DescriptorId row_of = RelationOfRowType(id);
  std::optional<Relation> found;
  ForEachRelationList(snapshot, [&](const auto& relations) {
    for (const auto& relation : relations) {
      if (relation->id == (row_of == 0 ? id : row_of)) found = relation;
    }
  });
  if (row_of == 0 || !found.has_value()) return found;
  const TypePtr type = RowTypeOf(*found);
  return type == nullptr ? std::nullopt : std::optional<Relation>(type);
}

// Binds a stored expression, which names user-defined objects only by id.
SqlResult<ExprPtr> BindInSnapshot(const std::shared_ptr<const CatalogSnapshot>& snapshot,
                                  DescriptorId database,
                                  const std::function<SqlResult<ExprPtr>(CatalogView*)>& bind) {
  CatalogView view({.database_id = database, .path = {}, .user = kRootRoleId});
  for (;;) {
    view.BeginAttempt();
    SqlResult<ExprPtr> bound = bind(&view);
    if (bound.has_value() || !view.has_needs()) return bound;
    for (const auto& name : std::set(view.needed_names())) view.Provide(name, {});
    for (const DescriptorId id : std::set(view.needed_ids())) {
      CatalogView::Loaded loaded;
      loaded.relation = FindInSnapshot(*snapshot, id);
      view.Provide(id, std::move(loaded));
    }
    if (view.needs_roles()) view.ProvideRoles(snapshot->roles, /*cached=*/false);
    if (view.needs_snapshot()) view.ProvideSnapshot(snapshot);
  }
}

std::vector<StreamTable::Column> ListedColumns(const Coverage& coverage, bool with_generated) {
  std::vector<StreamTable::Column> columns;
  for (size_t i = 0; i < coverage.published->columns.size(); ++i) {
    const ColumnDescriptor& column = coverage.published->columns[i];
    if (column.hidden || column.state != ElementState::kPublic) continue;
    if (coverage.Publishes(column) || (column.computed && with_generated)) {
      columns.push_back({column.name, column.type, i});
    }
  }
  return columns;
}

// Every change has its whole old row, so a table without a published key needs no preparation.
void MarkIdentity(StreamTable* table) {
  const TableDescriptor& published = *table->published;
  const IndexDescriptor* const index = IdentityIndexOf(published);
  size_t found = 0;
  for (StreamTable::Column& column : table->columns) {
    const ColumnDescriptor& declared = published.columns[column.ordinal];
    // DROP NOT NULL leaves the identity, whose index then admits equal rows.
    column.is_key = index != nullptr && (index->primary || declared.not_null) &&
                    std::ranges::count(index->columns, declared.id, &IndexColumn::column_id) > 0;
    found += column.is_key ? 1 : 0;
  }
  if (index != nullptr && found == index->columns.size()) {
    table->identity = published.replica_identity;
    return;
  }
  for (StreamTable::Column& column : table->columns) column.is_key = true;
}

void MakeReaders(StreamTable* table) {
  const TableDescriptor* const stored = table->stored.get();
  std::vector<int> wanted;
  for (const ColumnDescriptor& column : table->published->columns) {
    wanted.push_back(column.hidden ? -1 : stored->OrdinalOf(std::string_view(column.name)));
  }
  table->reader = std::make_shared<RowReader>(stored, &stored->primary(), std::move(wanted));
  std::vector<int> all(stored->columns.size());
  std::iota(all.begin(), all.end(), 0);
  table->stored_reader = std::make_shared<RowReader>(stored, &stored->primary(), std::move(all));
}

void BindUniqueIndexes(const std::shared_ptr<const CatalogSnapshot>& snapshot, StreamTable* table) {
  const TableDescriptor& stored = *table->stored;
  for (const IndexDescriptor& index : stored.indexes) {
    if (!index.unique || index.primary) continue;
    std::vector<uint32_t> ids;
    if (index.partial()) ids.push_back(index.predicate_column);
    for (const IndexColumn& part : index.columns) ids.push_back(part.column_id);
    bool computable = true;
    for (const uint32_t id : ids) {
      const auto ordinal = static_cast<size_t>(stored.OrdinalOf(id));
      if (!stored.columns[ordinal].only_in_indexes()) continue;
      const auto bind = [&](CatalogView* view) {
        return ComputationOf(stored.columns[ordinal], stored, view);
      };
      SqlResult<ExprPtr> input = BindInSnapshot(snapshot, stored.database_id, bind);
      // A stream has no session to run user-defined functions in, or to find temporary ones. The
      // index only orders net effects, and an error would stop the slot at this commit for good.
      computable = computable && input.has_value() && !CallsRoutines(**input);
      if (computable) table->index_inputs.emplace_back(ordinal, *std::move(input));
    }
    if (computable) table->unique_indexes.push_back(&index);
  }
}

// A row is published if any publication that publishes the operation lets it through.
SqlStatus BindFilters(const std::shared_ptr<const CatalogSnapshot>& snapshot,
                      const Covering& covering, StreamTable* table) {
  for (size_t op = 0; op < table->filters.size(); ++op) {
    ExprList filters;
    bool all_rows = false;
    for (const auto& [publication, coverage] : covering) {
      if ((publication->actions >> op & 1) == 0 || coverage.published != table->published) continue;
      all_rows = all_rows || coverage.entry == nullptr || coverage.entry->filter.empty();
      if (all_rows) break;
      ConstraintDescriptor check;
      check.check_expr = WithColumnNames(coverage.entry->filter, table->published);
      const auto bind = [&](CatalogView* view) { return CheckOf(check, *table->published, view); };
      ASSIGN_OR_RETURN(filters.emplace_back(),
                       BindInSnapshot(snapshot, table->stored->database_id, bind));
    }
    if (!all_rows && !filters.empty()) table->filters[op] = MakeOr(std::move(filters));
  }
  return {};
}

SqlResult<StreamTable> MakeStreamTable(const std::shared_ptr<const CatalogSnapshot>& snapshot,
                                       const Covering& covering, bool with_generated) {
  const Coverage& top = std::ranges::max_element(covering, {}, [](const auto& one) {
                          return one.second.level;
                        })->second;
  StreamTable table;
  table.stored = top.stored;
  table.published = top.published;
  table.schema = SchemaNameIn(*snapshot, top.published->schema_id);
  table.columns = ListedColumns(top, with_generated);
  for (const auto& [publication, coverage] : covering) {
    table.actions |= publication->actions;
    constexpr auto kOrdinal = &StreamTable::Column::ordinal;
    if (coverage.published == top.published &&
        !std::ranges::equal(ListedColumns(coverage, with_generated), table.columns, {}, kOrdinal,
                            kOrdinal)) {
      return errors::FeatureNotSupported(fmt::format(
          "cannot use different column lists for table \"{}.{}\" in different publications",
          table.schema, top.published->name));
    }
  }
  MarkIdentity(&table);
  MakeReaders(&table);
  BindUniqueIndexes(snapshot, &table);
  RETURN_IF_ERROR(BindFilters(snapshot, covering, &table));
  return table;
}

}  // namespace

// Few streams have values of regclass and its kin, so the names are indexed at the first one.
class StreamNames final : public RegNames {
 public:
  StreamNames(const CatalogSnapshot* snapshot, DescriptorId database,
              std::vector<std::string> search_path = {})
      : snapshot_(snapshot), session_(database, std::move(search_path)) {}

  std::optional<std::string> NameOf(TypeId type, uint32_t oid) const override {
    return Names().NameOf(type, oid);
  }
  SqlResult<uint32_t> OidOf(TypeId type, std::string_view name) const override {
    return Names().OidOf(type, name);
  }

  const SystemCatalog& Names() const {
    if (names_ == nullptr) names_ = MakeSystemCatalog(snapshot_, &session_, &MakeQueryTexts);
    return *names_;
  }

 private:
  const CatalogSnapshot* const snapshot_;
  const NoSession session_;
  mutable std::unique_ptr<SystemCatalog> names_;
};

kv::Span StreamTable::span() const {
  return kv::keys::IndexSpan(stored->key_id(), stored->primary().id);
}

SqlResult<std::shared_ptr<const StreamCatalog>> StreamCatalog::Make(
    std::shared_ptr<const CatalogSnapshot> snapshot, DescriptorId database,
    const Publications& publications, const FormatSettings& settings, bool with_generated_columns) {
  std::map<DescriptorId, Covering> by_table;
  for (const Publication& publication : publications) {
    for (const Coverage& coverage : CoverageOf(*snapshot, database, publication)) {
      by_table[coverage.stored->id].emplace_back(&publication, coverage);
    }
  }
  auto catalog = std::make_shared<StreamCatalog>();
  for (const auto& [id, covering] : by_table) {
    ASSIGN_OR_RETURN(catalog->tables_.emplace_back(),
                     MakeStreamTable(snapshot, covering, with_generated_columns));
  }
  for (const StreamTable& table : catalog->tables_) {
    catalog->logs_.insert(OperationLogOf(*table.stored).tablespace);
  }
  catalog->snapshot_ = std::move(snapshot);
  catalog->database_ = database;
  catalog->settings_ = settings;
  catalog->names_ = std::make_unique<StreamNames>(catalog->snapshot_.get(), database);
  catalog->settings_.reg_names = catalog->names_.get();
  catalog->settings_.own_types = catalog.get();
  return std::shared_ptr<const StreamCatalog>(std::move(catalog));
}

const StreamTable* StreamCatalog::FindStored(DescriptorId id) const {
  const auto found = std::ranges::lower_bound(
      tables_, id, {}, [](const StreamTable& table) { return table.stored->id; });
  return found != tables_.end() && found->stored->id == id ? &*found : nullptr;
}

const StreamTable* StreamCatalog::FindPublished(DescriptorId id) const {
  const auto found =
      std::ranges::find(tables_, id, [](const StreamTable& table) { return table.published->id; });
  return found == tables_.end() ? nullptr : &*found;
}

const TypeDescriptor* StreamCatalog::FindType(TypeId type) const {
  if (const DescriptorId relation = RelationOfRowType(static_cast<uint32_t>(type))) {
    TypePtr& known = row_types_[relation];
    if (known == nullptr) {
      const std::optional<Relation> made = FindInSnapshot(*snapshot_, RowTypeId(relation));
      if (made.has_value()) known = std::get<TypePtr>(*made);
    }
    return known.get();
  }
  const auto found = std::ranges::find_if(
      snapshot_->types, [type](const TypePtr& one) { return one->type_id() == type; });
  return found == snapshot_->types.end() ? nullptr : found->get();
}

std::pair<std::string, std::string> StreamCatalog::UserTypeName(TypeId type) const {
  if (const TypePtr builtin = BuiltinDomain(static_cast<DescriptorId>(type))) {
    return {"information_schema", builtin->name};
  }
  if (!IsOwnType(type)) return {};
  const bool array = IsTrueArray(type);
  const TypeDescriptor* const found = FindType(array ? ElementOf(type) : type);
  if (found == nullptr) return {};
  return {SchemaNameIn(*snapshot_, found->schema_id), (array ? "_" : "") + found->name};
}

std::string StreamCatalog::QuotedTypeName(TypeId type,
                                          const std::vector<std::string>& search_path) const {
  const auto [schema, name] = UserTypeName(type);
  if (name.empty()) return name;
  const bool visible = SearchPath(search_path).Has(schema);
  return (visible ? "" : QuoteIdentifier(schema) + ".") + QuoteIdentifier(name);
}

std::string StreamCatalog::DefaultText(const ColumnDescriptor& column,
                                       const std::vector<std::string>& search_path) const {
  std::shared_ptr<const StreamNames>& names = names_by_path_[search_path];
  if (names == nullptr)
    names = std::make_shared<StreamNames>(snapshot_.get(), database_, search_path);
  return names->Names().definition_texts()->Expression(column.default_expr);
}

const std::vector<EnumLabel>* StreamCatalog::LabelsOf(TypeId type) const {
  const TypeDescriptor* const found = FindType(type);
  return found == nullptr || found->composite ? nullptr : &found->labels;
}

const std::vector<TypeField>* StreamCatalog::FieldsOf(TypeId type) const {
  const TypeDescriptor* const found = FindType(type);
  return found == nullptr || !found->composite ? nullptr : &found->fields;
}

void SetCatalogEntry(kv::KeyView key, std::string_view value, CatalogEntries* entries) {
  if (value.empty() || kv::keys::Comments().Contains(key)) {
    entries->erase(kv::Key(key));
  } else {
    entries->insert_or_assign(kv::Key(key), std::string(value));
  }
}

bool ComesFromLog(const TableDescriptor& table, const StreamCatalog& before,
                  const StreamCatalog* after) {
  const StreamTable* const earlier = before.FindStored(table.id);
  const StreamTable* const later = after == nullptr ? nullptr : after->FindStored(table.id);
  return (earlier == nullptr ? table : *earlier->stored).streamed &&
         (later == nullptr || later->stored->streamed);
}

bool IsInAnyOf(const Publications& publications, const TableDescriptor& table) {
  return std::ranges::any_of(publications, [&table](const Publication& one) {
    return one.all_tables || std::ranges::count(one.tables, table.id, &Publication::Table::table) ||
           std::ranges::count(one.schemas, table.schema_id, &Publication::Schema::schema);
  });
}

bool IsCapturedIn(const std::map<DescriptorId, TablePtr>& tables, const TableDescriptor& table,
                  const Publications& publications, Capture capture) {
  if (capture != Capture::kPublishedTables) return capture == Capture::kAllTables;
  if (IsInAnyOf(publications, table)) return true;
  const auto parent = tables.find(table.partition_of);
  return parent != tables.end() && IsCapturedIn(tables, *parent->second, publications, capture);
}

Mismarked MismarkedTables(const CatalogSnapshot& snapshot, DescriptorId database, Capture capture) {
  std::map<DescriptorId, TablePtr> tables;
  for (const TablePtr& table : snapshot.tables) {
    if (table->database_id == database && IsPublishable(*table)) tables[table->id] = table;
  }
  const Tablespaces tablespaces = TablespacesOf(snapshot);
  Mismarked mismarked;
  for (const auto& [id, table] : tables) {
    const bool is_confined = NeedsLogInTablespace(*table, tablespaces);
    if (!IsCapturedIn(tables, *table, PublicationsOf(snapshot, database), capture)) {
      if (table->streamed) mismarked.needless.push_back(id);
    } else if (!table->streamed) {
      (is_confined ? mismarked.confined : mismarked.unmarked).push_back(id);
    } else if (is_confined && !table->logs_in_tablespace) {
      mismarked.unmarked.push_back(id);
    }
  }
  return mismarked;
}

std::string SchemaNameIn(const CatalogSnapshot& snapshot, DescriptorId schema) {
  const auto found = std::ranges::find(snapshot.schemas, schema, &SchemaDescriptor::id);
  return found == snapshot.schemas.end() ? "" : found->name;
}

}  // namespace steno::sql
