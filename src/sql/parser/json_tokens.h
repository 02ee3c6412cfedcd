// Finds the words of SQL/JSON among the tokens of a statement: see sql/grammar/SqlJson.g4.
//
// Applications have tables, columns and functions named json_table, value, format or path, so a
// word becomes a keyword only in a place where a name would be a syntax error.
#pragma once

#include <span>

#include "sql/parser/lexer.h"

namespace steno::sql {

void MarkJsonTokens(std::span<Lexeme> tokens);

// Makes a name again of the AT, or of the SQL/JSON function with its clauses, at `index`. Returns
// false if there is none. For a statement that has a syntax error there.
bool UnmarkWord(std::span<Lexeme> tokens, size_t index);

// Whether the last of the tokens can end an operand. REQUIRES: there is one.
bool EndsOperand(std::span<const Lexeme> tokens);

}  // namespace steno::sql
