// Syntax trees as text.
//
// ToSql writes SQL that parses to an equal tree, with no more parentheses than precedence asks
// for: Parse(ToSql(x)) equals x except for positions, so printing is a fixed point.
// Pure; thread-safe.
#pragma once

#include <string>

#include "sql/parser/ast.h"

namespace steno::sql {

std::string ToSql(const ast::Expr& expr);
std::string ToSql(const ast::Query& query);
std::string ToSql(const ast::Statement& statement);
std::string ToSql(const ast::TypeName& type);

}  // namespace steno::sql
