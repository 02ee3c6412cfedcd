// Regular expressions as release 0.5 evaluates them: RE2's or Boost's groups, and \b as a word
// boundary. Until an upgrade is finalized, all nodes must compute the same index entries (ADR 40).
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "sql/types/sql_error.h"

namespace steno::sql::old_regex {

// While one exists, RegexSearcher (text/regex.h) follows these rules on its thread. Must not live
// across a co_await.
class RulesScope {
 public:
  RulesScope() { ++open_; }
  ~RulesScope() { --open_; }
  RulesScope(const RulesScope&) = delete;

  static bool is_open() { return open_ > 0; }

 private:
  static constinit inline thread_local int open_ = 0;
};

struct Regex;
using Compiled = std::shared_ptr<const Regex>;
// 2201B if the pattern is wrong, 22023 for unknown flags. Without `unicode`, the result is only
// good for a text that is ASCII.
SqlResult<Compiled> Compile(std::string_view pattern, std::string_view flags, bool unicode);

SqlResult<bool> Matches(const Regex& regex, std::string_view text);
// As regex::Search::Find. REQUIRES: from <= text.size().
SqlResult<std::vector<std::string_view>> Find(const Regex& regex, std::string_view text,
                                              size_t from);

}  // namespace steno::sql::old_regex
