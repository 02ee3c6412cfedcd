// The audit class, command and objects of a statement, as far as its syntax tells. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sql/audit/entry.h"
#include "sql/parser/ast.h"
#include "sql/schema/ddl_table.h"

namespace steno::sql {

// `tag`: of the statement's row in the statement table.
AuditEntry ClassifyStatement(const ast::Statement& statement, std::string_view tag);

// Empty for statements without a named object, such as DROP OWNED.
std::vector<DdlTarget> TargetsOfDdl(const ast::Statement& statement);

// Returns the name of the relation that an INSERT, UPDATE, DELETE or MERGE changes, or "".
std::string NameOfChanged(const ast::Statement& statement);

// Returns the EXECUTE that the statement is, explains or fills a table with, or null.
const ast::ExecuteStatement* ExecuteWithin(const ast::Statement& statement);

}  // namespace steno::sql
