// Statements about functions and triggers, DO, CALL, REINDEX and CHECK. They are read by hand:
// their clauses come in any order, and begin with words that mean nothing elsewhere. Internal to
// this directory.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sql/parser/ast.h"
#include "sql/parser/lexer.h"
#include "sql/parser/tokens.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

std::vector<Token> TokensOf(std::string_view text, std::span<const Lexeme> lexemes);

// Where the first statement of `tokens` ends: at the place of its semicolon, or of EOF. In BEGIN
// ATOMIC .. END others do not count.
size_t EndOfStatement(std::span<const Lexeme> tokens);

// Whether the statement is one of these. `tokens` ends with its semicolon or EOF.
bool IsRoutineStatement(std::span<const Lexeme> tokens);
// REQUIRES: IsRoutineStatement. `sql` is the whole text.
SqlResult<ast::StatementPtr> ParseRoutineStatement(std::string_view sql,
                                                   std::span<const Lexeme> tokens);

}  // namespace steno::sql
