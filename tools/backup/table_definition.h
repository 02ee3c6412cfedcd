// TableDefinition: the statements that make one table of a backup again, in a cluster that lives,
// perhaps under another name. Pure.
//
// What belongs to the table comes with it: columns, defaults, keys, checks, indexes, and sequences
// of its own. What leads to others is left out, and told: foreign keys, triggers, policies,
// privileges.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "backup/type_changes.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/format_settings.h"

namespace steno::backup {

// Keys and values of the catalog, as a backup has them.
using CatalogEntries = std::vector<std::pair<std::string, std::string>>;

class TableDefinition {
 public:
  // `table`: [[DATABASE.]SCHEMA.]TABLE, as SQL reads names. `as`: [SCHEMA.]TABLE, or empty for the
  // same name. NotFound, and InvalidArgument for what is no name, or no table.
  // Returns the table and all its partitions, each after its parent. If the table gets a new name,
  // the partitions' names begin with that.
  // `in_use` has the cluster's relations as SCHEMA.NAME, without quotes. Sequences avoid them.
  using Tree = std::vector<std::unique_ptr<TableDefinition>>;
  static absl::StatusOr<Tree> Find(const CatalogEntries& catalog,
                                   const std::string& default_database, std::string_view table,
                                   std::string_view as, const TypeChanges& changes,
                                   std::set<std::string> in_use);
  ~TableDefinition();

  const std::string& database() const { return database_; }
  const sql::TableDescriptor& descriptor() const { return *table_; }
  const sql::RegNames& names() const { return *format_.reg_names; }
  // Its new name, as SQL writes it.
  const std::string& name() const { return name_; }
  // The role that owned it, if that was not root.
  std::optional<std::string> FormerOwner() const;
  // The backup's catalog.
  const sql::CatalogSnapshot& catalog() const { return *catalog_; }
  // The name of its tablespace, or "" if both it and its database were in pg_default.
  std::string TablespaceName() const;
  // To be run before its rows are there; then COPY; then those of After().
  std::vector<std::string> Before(bool with_tablespace) const;
  std::string Copy() const;
  std::vector<std::string> After() const;
  // What is left out, a line each.
  const std::vector<std::string>& remarks() const { return remarks_; }

  // Where its rows are in the backup, and its sequences' values.
  bool IsRow(std::string_view key) const { return key.starts_with(rows_); }
  // Takes the value of one of its sequences. Returns false for any other key.
  bool TakeSequence(std::string_view key, std::string_view value);
  // Nothing behind it is the table's.
  bool IsBehind(std::string_view key) const { return key >= end_; }
  // A line of COPY. DataLoss: it is damaged.
  absl::StatusOr<std::string> RowOf(std::string_view key, std::string_view value) const;

 private:
  class Names;
  struct Sequence {
    std::string key;
    std::string name;  // as a literal holds it
    sql::SequenceValue value;
    std::string owner;  // ALTER SEQUENCE .. OWNED BY; empty: of an identity column
  };

  TableDefinition(std::shared_ptr<const sql::CatalogSnapshot> catalog, sql::TablePtr table,
                  std::shared_ptr<Names> names);
  // `tree` holds the described table. `prefix` is empty, or its new name in `schema`.
  static absl::Status AddPartitions(const std::string& schema, const std::string& prefix,
                                    Tree* tree);
  void Describe(const std::string& schema, const std::string& new_name, bool renamed);
  std::string NameSequence(const sql::SequenceDescriptor& sequence, const std::string& schema,
                           const std::string& stem, bool renamed);
  void AddSequences(const std::string& schema, const std::string& new_name, bool renamed);
  std::string ColumnText(const sql::ColumnDescriptor& column) const;
  bool UsesOwnIdentity(std::string_view text) const;
  void AddIndexes(const sql::TableDescriptor& shown, const std::vector<uint32_t>& with_constraint,
                  bool renamed);
  void AddOptions();
  void AddRemarks();

  const std::shared_ptr<const sql::CatalogSnapshot> catalog_;
  const sql::TablePtr table_;
  const std::shared_ptr<Names> names_;  // shared, since partitions use the sequences of their root
  bool has_parent_ = false;             // it is attached to a table that is restored with it
  std::string database_;
  std::string name_;
  std::vector<std::string> before_;
  size_t create_table_ = 0;               // its place in before_
  std::vector<std::string> unvalidated_;  // statements that add NOT VALID checks
  std::vector<std::string> remarks_;
  std::vector<Sequence> sequences_;
  std::vector<int> ordinals_;  // of the columns that rows have values for
  std::unique_ptr<sql::RowReader> reader_;
  sql::FormatSettings format_;
  std::string rows_;  // what their keys begin with
  std::string end_;
};

}  // namespace steno::backup
