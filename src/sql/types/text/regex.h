// Regular expressions over RE2: linear time whatever the pattern. Those that look ahead or behind,
// or refer back to what they have matched, are beyond it, and go to regex_backtracking.h.
//
// PostgreSQL's expressions (ARE) are close to RE2's. What differs: they prefer the longest match
// unless the first quantifier is non-greedy; '.' matches newlines; \m \M \y \Y and \Z are spelled
// \b \B \z here. Compiled expressions are kept per thread.
// Internal to the type library; callers use the kernels of text_functions.h.
#pragma once

#include <re2/re2.h>

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sql/types/sql_error.h"
#include "sql/types/text/regex_backtracking.h"

namespace steno::sql::regex {

// One of both.
struct Regex {
  std::unique_ptr<const RE2> linear;
  std::unique_ptr<const BacktrackingRegex> backtracking;
  // If the pattern has non-greedy quantifiers, `linear` only divides a match among the groups. The
  // match itself is the shortest one, or else the one that `longest` finds.
  bool prefers_shortest = false;
  std::unique_ptr<const RE2> longest = nullptr;
};
using Compiled = std::shared_ptr<const Regex>;
// 2201B where the pattern is wrong, 22023 for unknown flags. The result is only good for `text`: if
// that is ASCII, it has RE2's own character classes, which are much smaller than those for Unicode.
SqlResult<Compiled> Compile(std::string_view pattern, std::string_view flags,
                            std::string_view text);

// The groups of one match; [0] is the whole. Those that took no part have no data.
struct Match {
  std::vector<std::string_view> groups;
  size_t begin = 0;
  size_t end = 0;
};
// Whether there is one; this costs least.
SqlResult<bool> Matches(const Regex& regex, std::string_view text);
SqlResult<std::optional<Match>> FindFrom(const Regex& regex, std::string_view text, size_t from);
// Where to look for the next match: an empty one moves on by a character.
size_t After(const Match& match, std::string_view text);

}  // namespace steno::sql::regex
