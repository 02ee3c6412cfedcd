// DefinitionTexts: the one way from a stored definition to SQL for a user or a dump
// (docs/adr/0045-one-printer.md). It asks QueryTexts and remembers the answers. A definition that
// cannot be bound is shown as it is stored, with today's names. Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/describe/query_texts.h"

namespace steno::sql {

class PrintedTexts;  // definition_texts.cc

class DefinitionTexts {
 public:
  // The pointers must outlive it. `printer` is null where only names are asked for.
  DefinitionTexts(const CatalogSnapshot* snapshot, const RegNames* names, QueryTextsMaker printer,
                  bool always_qualifies = true)
      : snapshot_(*snapshot),
        names_(*names),
        make_printer_(printer),
        always_qualifies_(always_qualifies) {}

  // Shares the texts with all sessions that see this state of the database. REQUIRES: `viewpoint`
  // decides what `names` answers, until the next call.
  void Share(DescriptorId database, const std::string& viewpoint);

  const RegNames& names() const { return names_; }

  // These return "" for an empty definition.
  std::string Expression(const StoredSql& sql, const DefinitionPlace& place = {},
                         DefinitionStyle style = {}) const;
  // The default or the generation expression.
  std::string Default(const ColumnDescriptor& column, const TableDescriptor& table) const;

  // A column or an expression of an index or a partition key.
  PrintedSql Key(const ColumnDescriptor& column, const TableDescriptor& table, bool pretty) const;
  // `RANGE (a, lower(b))`.
  std::string PartitionKey(const TableDescriptor& table) const;
  // The query of the view or materialized view `id`, with its semicolon.
  std::string Query(DescriptorId id, const StoredQuery& query,
                    const std::vector<std::string>& columns, bool pretty) const;
  // REQUIRES: the routine has a standard body.
  std::string Body(const RoutineDescriptor& all, const Routine& routine) const;

  // pg_get_expr() of a value of NodeTreeOf, or of a partition's bound. Returns nullopt if the
  // database no longer has the expression.
  std::optional<std::string> NodeTree(std::string_view tree, DescriptorId database,
                                      bool pretty) const;

 private:
  PrintedSql Print(const StoredSql& sql, const DefinitionPlace& place, DefinitionStyle style) const;
  PrintedSql Remembered(std::string key,
                        const std::function<std::optional<PrintedSql>(QueryTexts&)>& print,
                        const std::function<std::string()>& as_stored) const;

  const CatalogSnapshot& snapshot_;
  const RegNames& names_;
  const QueryTextsMaker make_printer_;
  const bool always_qualifies_;
  mutable std::unique_ptr<QueryTexts> printer_;  // made on first use
  std::shared_ptr<const PrintedTexts> shared_;   // may be null
  std::string viewpoint_;                        // of `shared_`
};

// Returns the pg_node_tree for expressions of a table, view or domain. It identifies them and is
// never parsed, so that filling a catalog binds nothing. Equal expressions of one owner have equal
// values.
std::string NodeTreeOf(DescriptorId owner, const std::vector<const StoredSql*>& expressions);
inline std::string NodeTreeOf(DescriptorId owner, const StoredSql& expression) {
  return NodeTreeOf(owner, std::vector{&expression});
}

}  // namespace steno::sql
