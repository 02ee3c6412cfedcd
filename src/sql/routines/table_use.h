// Decides from a function's source whether it may run statements on tables, or use the session.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/exec/calls/routines.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// Returns false only if the function itself does no more than compute, as its caller and within its
// caller's savepoint. The functions that it calls are judged when they are called.
bool MayUseTables(const Routine& routine);
// Statements and user-defined functions are assumed to use sequences.
SessionUse SessionUseOf(const Routine& routine);
SessionUse SessionUseOf(const StoredSql& condition);
// Whether the function's own text has a statement that changes rows.
bool ChangesRowsItself(const Routine& routine);
// Whether the statement, apart from the functions that it calls, may change rows.
bool MayChangeRows(const ast::Statement& statement);
// Returns false if the procedure surely runs no COMMIT or ROLLBACK, or is not allowed to.
bool MayEndTransaction(const Routine& routine);

}  // namespace steno::sql
