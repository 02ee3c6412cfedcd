// The pass between lexer and grammar: what the neighbours of a token say about it.
//
// It bounds nesting before anything recurses, and renames tokens so that the grammar decides with
// one token of lookahead: see the top of sql/grammar/SqlParser.g4.
#pragma once

#include <optional>
#include <span>

#include "sql/parser/lexer.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns the index of the semicolon or EOF that ends the first statement of `tokens`. Semicolons
// inside BEGIN ATOMIC .. END do not count. REQUIRES: the last token is EOF.
size_t EndOfStatement(std::span<const Lexeme> tokens);

// Renames the tokens of one statement (with its semicolon, EOF or INVALID last). 54001 if
// parentheses, brackets, CASEs and joins that wait for their ON nest deeper than kNestingMax.
std::optional<SqlError> RunTokenPass(std::span<Lexeme> tokens);

// Turns an opening parenthesis at `index` into the other kind: one that opens a query, or one that
// does not. False if there is none.
bool FlipParenthesis(std::span<Lexeme> tokens, size_t index);

// Returns the index of OPERATOR, CAST or TEXT if the statement is one of SqlOperators.g4; else 0.
size_t DefinitionKindAt(std::span<const Lexeme> tokens);

}  // namespace steno::sql
