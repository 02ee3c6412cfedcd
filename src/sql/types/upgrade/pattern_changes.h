// What becomes of a pattern of release 0.5 (old_regex.h) under today's rules.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "regex/regex.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

enum class PatternChange : uint8_t {
  kNone,
  kRareCharacters,  // such as a vertical tab in \s, or the Kelvin sign without regard to case
  kResults,
};
// It may overstate the change. `flags` are PostgreSQL's option letters.
PatternChange ChangeOfPattern(std::string_view pattern, std::string_view flags, regex::Need need);

// Returns the error of a pattern that release 0.5 accepts, and this one does not.
SqlStatus CheckNotOnlyOldPattern(std::string_view pattern, std::string_view flags);
// Returns it with \y and \Y in place of the \b and \B that 0.5 takes for word boundaries.
std::string WithWordBoundaries(std::string_view pattern, std::string_view flags);

}  // namespace steno::sql
