// The ways from text that the catalog keeps to a tree that can be bound. Stored text names what
// users made by ids, and built-in functions and types by their bare names. In these trees the
// built-in ones stand in kBuiltInSchema, so that nothing that a user makes can take their place:
// whoever binds the tree, or a text that is printed from it. Pure.
#pragma once

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// A default, a check, an index expression or the like.
SqlResult<ast::ExprPtr> ParseStoredExpression(const StoredSql& stored);
// The query of a view or of a policy.
SqlResult<ast::QueryPtr> ParseStoredQuery(const StoredQuery& query, CatalogView* view);

// Writes kBuiltInSchema before the bare names of built-in functions, and of the types that a user's
// type could hide. REQUIRES: what users made is named by ids or markers.
void QualifyBuiltIns(ast::Statement* statement);
// For a statement that is about to be stored, and has markers for the types of users: writes
// pg_catalog before built-in types where a reader could not tell them from those of users.
// Returns whether there was any.
bool QualifyAmbiguousTypes(ast::Statement* statement);

// Sets `is_stored` throughout the statement, so that it is bound by the rules of stored_names.h.
void MarkStored(ast::Statement* statement);

}  // namespace steno::sql
