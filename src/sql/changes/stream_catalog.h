// StreamCatalog: the tables of a change stream as of one time, with everything that is needed to
// decode, filter and print their rows. Thread-compatible.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/replication/capture.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/table_codec.h"
#include "sql/expr/expr.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

enum class RowOp : uint8_t { kInsert, kUpdate, kDelete };

// One table that stores rows. Its rows are decoded into the layout of `published`, which is another
// table if a partition is published through its root.
struct StreamTable {
  struct Column {
    std::string name;
    Type type;
    size_t ordinal = 0;
    bool is_key = false;  // part of the replica identity
  };

  TablePtr stored;
  TablePtr published;
  std::string schema;
  std::vector<Column> columns;
  // 'd' or 'i'; or 'f', also if the published columns include no key.
  char identity = 'f';
  uint8_t actions = 0;             // Publication::Action
  std::array<ExprPtr, 3> filters;  // by RowOp; null: all rows
  std::shared_ptr<const RowReader> reader;

  // The secondary unique indexes, which order updates, and how to compute their hidden columns in
  // rows of `stored`.
  std::vector<const IndexDescriptor*> unique_indexes;
  std::vector<std::pair<size_t, ExprPtr>> index_inputs;
  std::shared_ptr<const RowReader> stored_reader;

  kv::Span span() const;
  bool Publishes(RowOp op) const { return (actions >> static_cast<int>(op) & 1) != 0; }
};

class StreamNames;

class StreamCatalog final : public OwnTypes {
 public:
  // Combines `publications` as PostgreSQL does. 0A000 if their column lists differ.
  static SqlResult<std::shared_ptr<const StreamCatalog>> Make(
      std::shared_ptr<const CatalogSnapshot> snapshot, DescriptorId database,
      const Publications& publications, const FormatSettings& settings,
      bool with_generated_columns = false);

  const CatalogSnapshot& snapshot() const { return *snapshot_; }
  const std::vector<StreamTable>& tables() const { return tables_; }
  // The tablespaces whose operation logs have the changes. pg_default is always the first.
  const std::set<kv::TablespaceId>& logs() const { return logs_; }
  // Both return null if the stream does not carry the table.
  const StreamTable* FindStored(DescriptorId id) const;
  const StreamTable* FindPublished(DescriptorId id) const;
  const FormatSettings& settings() const { return settings_; }
  // Returns the schema and the name of a user-defined type or its array; empty for other types.
  std::pair<std::string, std::string> UserTypeName(TypeId type) const;
  // The same as SQL, with the schema unless it is in `search_path`.
  std::string QuotedTypeName(TypeId type, const std::vector<std::string>& search_path) const;
  // The column's default as SQL.
  std::string DefaultText(const ColumnDescriptor& column,
                          const std::vector<std::string>& search_path) const;

  const std::vector<EnumLabel>* LabelsOf(TypeId type) const override;
  const std::vector<TypeField>* FieldsOf(TypeId type) const override;

 private:
  const TypeDescriptor* FindType(TypeId type) const;

  std::shared_ptr<const CatalogSnapshot> snapshot_;
  std::unique_ptr<const RegNames> names_;
  FormatSettings settings_;
  std::vector<StreamTable> tables_;                    // by the id of the stored table
  mutable std::map<DescriptorId, TypePtr> row_types_;  // by the id of the table or view
  DescriptorId database_ = 0;
  std::set<kv::TablespaceId> logs_ = {kv::kDefaultTablespace};
  mutable std::map<std::vector<std::string>, std::shared_ptr<const StreamNames>> names_by_path_;
};

// The stored keys and values of DecodingCatalogSpan, without comments.
using CatalogEntries = std::map<kv::Key, std::string>;
// An empty value erases the entry.
void SetCatalogEntry(kv::KeyView key, std::string_view value, CatalogEntries* entries);

// Whether a commit's changes of the table come from the operation log, as all do from cluster
// format 9 on. If it gains or loses its mark in the commit, the log may lack some, so they come
// from its rows' versions (upgrade/). `after` is null unless the commit changes the catalog.
bool ComesFromLog(const TableDescriptor& table, const StreamCatalog& before,
                  const StreamCatalog* after);

// Whether a publication names the table itself, its schema or all tables.
bool IsInAnyOf(const Publications& publications, const TableDescriptor& table);
// Whether a slot with `capture` can stream the table. `tables` must include its ancestors.
bool IsCapturedIn(const std::map<DescriptorId, TablePtr>& tables, const TableDescriptor& table,
                  const Publications& publications, Capture capture);

struct Mismarked {
  // A slot can stream them, but they have no mark, or one for a log outside their regions.
  std::vector<DescriptorId> unmarked;
  // Tables with regions that lack a mark. They can get one only from cluster format 9 on.
  std::vector<DescriptorId> confined;
  std::vector<DescriptorId> needless;  // they have a mark, but no slot can stream them
};
Mismarked MismarkedTables(const CatalogSnapshot& snapshot, DescriptorId database, Capture capture);

// Returns "" if there is none.
std::string SchemaNameIn(const CatalogSnapshot& snapshot, DescriptorId schema);

}  // namespace steno::sql
