// QueryTexts: the queries that the catalog keeps, as PostgreSQL shows them. That takes binding
// them, which is done above this module: whoever makes a SystemCatalog hands the maker of one over.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

struct CatalogSnapshot;

class QueryTexts {
 public:
  virtual ~QueryTexts() = default;
  // `columns`: the names that the query's columns have now. nullopt: it cannot be bound.
  virtual std::optional<std::string> TextOf(const StoredQuery& query,
                                            const std::vector<std::string>& columns, bool pretty,
                                            const RegNames& names) = 0;
  // Whether an UPDATE of the view can assign the column, which counts from 0.
  virtual bool IsAssignable(const ViewDescriptor& view, size_t column) = 0;
  // TablesGroupedByKey (binder/stored/define_view.h) for a view or materialized view. Empty if its
  // query cannot be bound.
  virtual std::set<DescriptorId> TablesGroupedByKeyIn(DescriptorId id) = 0;
};

using QueryTextsMaker = std::unique_ptr<QueryTexts> (*)(const CatalogSnapshot* snapshot);

}  // namespace steno::sql
