// The one way from a definition to a syntax tree that can be bound. It decodes a stored tree, and
// has upgrade/parse_stored.h read the text of an older catalog. Pure.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"
#include "sql/parser/parser.h"

namespace steno::sql {

// REQUIRES: it has its own columns by name (catalog/trees/own_columns.h).
SqlResult<ast::ExprPtr> OpenExpression(const StoredSql& stored);

// Old text gives each relation an alias, which only matters to who prints it.
enum class OwnAliases : uint8_t { kKept, kRemoved };

SqlResult<ast::QueryPtr> OpenQuery(const StoredQuery& query, CatalogView* view,
                                   OwnAliases aliases = OwnAliases::kKept);

// A policy's condition, as the only item of a query over its table.
SqlResult<ast::QueryPtr> OpenPolicy(const StoredSql& stored, const TableDescriptor& table,
                                    CatalogView* view, OwnAliases aliases = OwnAliases::kKept);
// The same for a table of another time than `view`.
SqlResult<ast::QueryPtr> OpenPolicyOfPast(const StoredSql& stored, const TableDescriptor& table,
                                          CatalogView* view);

struct OpenedBody {
  std::vector<ParsedStatement> statements;
  bool is_return = false;
};
// The statements of a function in SQL, also if its body is a string.
SqlResult<OpenedBody> OpenBody(const Routine& routine, CatalogView* view,
                               OwnAliases aliases = OwnAliases::kKept);

// SELECT expression.
ast::StatementPtr StatementSelecting(ast::ExprPtr expression);
// For messages.
std::string ShownTextOf(const ast::Statement& statement);

// The query of a call that the binder has made: the first argument of kPolicyCall, or a text of
// kFoldCall.
SqlResult<ParsedStatement> OpenHelperQuery(std::string_view argument);

}  // namespace steno::sql
