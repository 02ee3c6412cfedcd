// QueryTexts: the definitions that the catalog keeps, as PostgreSQL shows them. That takes binding
// them, which is done above this module: whoever makes a SystemCatalog hands the maker of one over.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

struct CatalogSnapshot;

// The columns that a stored expression sees.
struct DefinitionPlace {
  enum class Kind : uint8_t {
    kAlone,      // none: a default
    kRow,        // those of a table
    kOldAndNew,  // those of a table or view, twice: a trigger's condition
    kValue,      // VALUE of a domain
  };
  Kind kind = Kind::kAlone;
  std::optional<Relation> owner = {};  // none for kAlone

  // The descriptor must outlive the place.
  static DefinitionPlace In(const TableDescriptor& table) {
    return {Kind::kRow, TablePtr(std::shared_ptr<void>(), &table)};
  }
  static DefinitionPlace In(const TypeDescriptor& domain) {
    return {Kind::kValue, TypePtr(std::shared_ptr<void>(), &domain)};
  }
};

struct DefinitionStyle {
  bool pretty = false;   // with fewer parentheses
  bool on_lines = true;  // CASE and the clauses of queries begin lines
  // As the key of an index or of partitions: in parentheses unless it is a column or a call, and
  // with its COLLATE apart.
  bool as_key = false;
  // As before PostgreSQL 16: a view over one table writes that before each column.
  bool always_qualifies = true;
};

struct PrintedSql {
  std::string text;
  std::string collation = {};  // of a key: " COLLATE x", or empty
};

// Each TextOf returns nullopt if the definition cannot be bound.
class QueryTexts {
 public:
  virtual ~QueryTexts() = default;
  // `columns`: the names that the query's columns have now.
  virtual std::optional<PrintedSql> TextOf(const StoredQuery& query,
                                           const std::vector<std::string>& columns,
                                           DefinitionStyle style, const RegNames& names) = 0;
  virtual std::optional<PrintedSql> TextOf(const StoredSql& expression,
                                           const DefinitionPlace& place, DefinitionStyle style,
                                           const RegNames& names) = 0;
  // A RETURN or BEGIN ATOMIC body.
  virtual std::optional<PrintedSql> TextOf(const RoutineDescriptor& all, const Routine& routine,
                                           const RegNames& names) = 0;
  // Whether an UPDATE of the view can assign the column, which counts from 0.
  virtual bool IsAssignable(const ViewDescriptor& view, size_t column) = 0;
  // TablesGroupedByKey (binder/stored/define_view.h) for a view or materialized view, or for a
  // standard body. Empty if it cannot be bound.
  virtual std::set<DescriptorId> TablesGroupedByKeyIn(DescriptorId id) = 0;
  virtual std::set<DescriptorId> TablesGroupedByKeyIn(const RoutineDescriptor& all,
                                                      const Routine& routine) = 0;
};

using QueryTextsMaker = std::unique_ptr<QueryTexts> (*)(const CatalogSnapshot* snapshot);

}  // namespace steno::sql
