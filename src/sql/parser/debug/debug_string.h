// Prints a syntax tree with its node types, for tests and fuzzers. The server does not link it.
#pragma once

#include <string>

#include "sql/parser/ast.h"

namespace steno::sql {

// One node a line, children indented; fields that have their default value are left out.
std::string DebugString(const ast::Expr& expr);
std::string DebugString(const ast::Query& query);
std::string DebugString(const ast::Statement& statement);

}  // namespace steno::sql
