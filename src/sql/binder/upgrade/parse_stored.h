// The ways from the text that catalogs before format 9 keep to a tree that can be bound. That text
// names what users made by ids, and built-in functions and types by their bare names. In these
// trees the built-in ones stand in kBuiltInSchema, so that nothing that a user makes can take their
// place. Other code opens definitions with stored/open.h. Pure.
#pragma once

#include <string>

#include "sql/binder/stored/open.h"
#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// A default, a check, an index expression or the like.
SqlResult<ast::ExprPtr> ParseStoredExpression(const StoredSql& stored, bool has_old_rules = true);
// The query of a view or of a policy.
SqlResult<ast::QueryPtr> ParseStoredQuery(const StoredQuery& query, CatalogView* view);
// The same for any policy, with the names that the table's columns have in this descriptor.
SqlResult<ast::QueryPtr> ParseStoredPolicy(const StoredSql& stored, const TableDescriptor& table,
                                           CatalogView* view);
SqlResult<OpenedBody> ParseStoredBody(const StoredSql& body, CatalogView* view);
SqlResult<std::string> StatementsOfStoredBody(const StoredSql& body, CatalogView* view);

// A standard body that could not be bound when it was created resolves its names, operators and
// casts at each call, like a body in a string.
bool IsLateBound(const StoredSql& body);

// Whether the text may stop to be right when a column or field of that name is renamed or dropped.
bool OldTextMayName(const StoredSql& text, std::string_view name);
// Whether it may give aliases or values to columns by their positions.
bool OldTextMayCountColumns(const StoredSql& text);

// Sets `is_stored` throughout the statement, so that it is bound by the rules of stored_names.h.
void MarkStored(ast::Statement* statement);

}  // namespace steno::sql
