// Queries that the catalog keeps: of views and materialized views. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sql/binder/stored/field_search.h"
#include "sql/binder/stored/shifted_aliases.h"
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

// Returns the tables whose primary key lets the query show columns that it does not group by. The
// catalog does not record these dependencies.
SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const StoredQuery& query, CatalogView* view);

// Returns false if the query only gives the column an alias, although that is among its `uses`.
SqlResult<bool> QueryReadsColumn(const StoredQuery& query, DescriptorId relation, uint32_t column,
                                 CatalogView* view);

// ShiftsUsedAlias for a stored query.
SqlResult<bool> ShiftsAliasOfQuery(const StoredQuery& query, const DroppedField& field,
                                   CatalogView* view);

// Returns the query to store before the field is renamed.
SqlResult<StoredQuery> RenameInQuery(const StoredQuery& query, const FieldRename& rename,
                                     const FormatSettings& settings, CatalogView* view);

struct NameLog;  // name_log.h
// Where the tree of the log finds a column by its name, in USING or from a function in FROM, adds
// column aliases that keep today's names. Returns whether it added any. REQUIRES: as PutMarkers.
bool KeepColumnNames(const NameLog& log, const FieldRename& rename);
// Puts markers in the place of the names that the log has noted. REQUIRES: the caller has parsed
// the tree itself, so that it may be changed.
SqlStatus PutMarkers(const NameLog& log);

// The query as SQL in which relations stand in kByIdSchema. To bind one, see parse_stored.h.
SqlResult<std::string> ToBindableText(const StoredQuery& query, CatalogView* view);

}  // namespace steno::sql
