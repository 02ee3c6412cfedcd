// Queries that the catalog keeps: of views and materialized views. Pure.
#pragma once

#include <string>
#include <string_view>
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

struct ColumnRename {
  Relation relation;
  uint32_t column = 0;
  std::string new_name;
};
// Returns the query to store before the column is renamed. If its old or new name is one that the
// query joins by, the relation gets column aliases that keep today's names.
SqlResult<StoredQuery> KeepJoinColumns(const StoredQuery& query, const ColumnRename& rename,
                                       const FormatSettings& settings, CatalogView* view);

struct NameLog;  // name_log.h
// Adds these aliases to the tree that the log is of. Returns whether it needs any. REQUIRES: as
// PutMarkers.
bool AliasJoinColumns(const NameLog& log, const ColumnRename& rename);
// Returns false if the stored text has no join by USING or NATURAL.
bool MayJoinByName(const StoredSql& stored);
// Puts markers in the place of the names that the log has noted. REQUIRES: the caller has parsed
// the tree itself, so that it may be changed.
SqlStatus PutMarkers(const NameLog& log);

// The query as SQL in which relations stand in kByIdSchema. To bind one, see parse_stored.h.
SqlResult<std::string> ToBindableText(const StoredQuery& query, CatalogView* view);

}  // namespace steno::sql
