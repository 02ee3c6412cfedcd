// The built-in functions and operators that evaluate regular expressions. Each has a twin that
// follows the rules of release 0.5 (types/upgrade/old_regex.h), and that only the binder finds.
// Calls of the two are different expressions, so an index of one never answers for the other.
// Thread-safe.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "regex/regex.h"

namespace steno::sql {

struct FunctionDef;  // function.h

// Describes a call whose second argument is a regular expression.
struct PatternCall {
  regex::Need need = regex::Need::kExistence;
  std::optional<size_t> flags = {};  // the argument that has them
};
// Goes by the name and the number of arguments. The types may select another function, as for the
// operator ~ and for substring().
std::optional<PatternCall> PatternCallOf(std::string_view name, size_t arguments);

// Both return null if there is no such twin.
const FunctionDef* WithOldPatterns(const FunctionDef* function);
const FunctionDef* WithCurrentPatterns(const FunctionDef* twin);

}  // namespace steno::sql
