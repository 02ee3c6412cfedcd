// Queries that the catalog keeps: of views and materialized views. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct ViewDefinition {
  StoredQuery query;
  std::vector<ViewDescriptor::Column> columns;
};

// `names`: of the first columns; the others have those of the query. 42601 for too many, 42701 for
// one that is there twice, and the errors of binding, at their positions in the statement.
SqlResult<ViewDefinition> DefineView(const ast::Query& query, const ast::Names& names,
                                     const FormatSettings& settings, CatalogView* view);

// Returns the tables whose primary key lets the definition show columns that it does not group by.
// The catalog has no entries for these dependencies.
SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const StoredQuery& query, CatalogView* view);
std::set<DescriptorId> TablesGroupedByKey(const StoredSql& tree);

}  // namespace steno::sql
