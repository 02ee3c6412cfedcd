// Recognizes patterns whose groups RE2 sets as PostgreSQL does. RE2 follows Perl: of several ways
// through a match, it takes the first. Both tests may miss such a pattern, which only costs time.
// Internal to the module. Pure.
#pragma once

#include "regex/automaton.h"
#include "regex/syntax.h"

namespace steno::regex {

// Whether only single characters are repeated, there are no alternatives, and no parentheses hold
// both preferences. If two divisions of a text fit, so does the one with the later, or the earlier,
// of each pair of cuts. So Perl's choice, quantifier by quantifier, is the best for each group.
bool IsFlat(const Syntax& syntax);

// Whether no text has two ways through the pattern, and each repetition sets all its groups.
bool IsUnambiguous(const Syntax& syntax, const Automaton& automaton);

}  // namespace steno::regex
