// Expressions as PostgreSQL shows them to people: pg_get_constraintdef(oid, true) and its kin.
//
//   stored   ((id > 0) AND ((name)::text <> ''::text))
//   pretty   id > 0 AND name::text <> ''::text
//
// What the catalog stores has parentheses around each operator (expr_printer.h). Here those stay
// alone that PostgreSQL keeps, which are more than precedence asks for. This looks at the text, not
// at what it is bound to: read again, some casts would stand elsewhere than PostgreSQL has them.
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace steno::sql {

std::string PrettyText(std::string_view stored);
// With the parts of CASE on lines of their own.
std::string OnLines(std::string_view text);

// Where the parenthesis or bracket at `open` is closed; npos: nowhere.
size_t ClosingParenthesis(std::string_view text, size_t open);
// Returns the position of " COLLATE x" in "(a COLLATE x)", or npos for any other expression.
size_t FindOuterCollation(std::string_view stored);

}  // namespace steno::sql
