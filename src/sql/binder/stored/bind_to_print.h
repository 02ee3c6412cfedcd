// Binds stored definitions for sql/deparse, which never sees their stored form. Nothing is inlined,
// and no privilege is checked. Errors are those of binding, including NeedsLoading(). Pure.
#pragma once

#include <set>
#include <string_view>
#include <vector>

#include "sql/binder/stored/query_log.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/describe/query_texts.h"
#include "sql/parser/parser.h"

namespace steno::sql {

struct BoundToPrint {
  QueryLog log;  // points into the trees below
  // An expression, or that of a RETURN body. Null for a view and for BEGIN ATOMIC.
  const ast::Expr* expression = nullptr;
  // A view's query. For an expression with subqueries: its FROM has the table of the outer columns.
  ast::QueryPtr query;
  std::vector<ParsedStatement> statements;  // of a body
  ast::ExprPtr alone;                       // owns an expression without subqueries
};

SqlResult<BoundToPrint> BindToPrint(const StoredQuery& query, CatalogView* view);
SqlResult<BoundToPrint> BindToPrint(const StoredSql& expression, const DefinitionPlace& place,
                                    CatalogView* view);
// A standard body. 0A000 if only a call can bind it.
SqlResult<BoundToPrint> BindToPrint(const Routine& routine, std::string_view name,
                                    CatalogView* view);

// TablesGroupedByKey (define_view.h) for a standard body.
SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const Routine& routine, std::string_view name,
                                                     CatalogView* view);

}  // namespace steno::sql
