// Regular expressions (regex/regex.h) with SQL's flags and errors. Each thread keeps those that it
// has compiled last. Other modules search with the kernels of text_functions.h.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "regex/regex.h"
#include "sql/types/sql_error.h"
#include "sql/types/upgrade/old_regex.h"

namespace steno::sql {

// 22023 for an unknown letter. "g" is left to the caller.
SqlResult<regex::Options> RegexOptionsOf(std::string_view flags, regex::Alphabet alphabet);

// Gives the searches of its thread the collation "C" if `is_c`: only ASCII characters then have a
// class or another case. Must not live across a co_await.
class RegexCollationScope {
 public:
  explicit RegexCollationScope(bool is_c) : before_(std::exchange(is_c_, is_c)) {}
  ~RegexCollationScope() { is_c_ = before_; }
  RegexCollationScope(const RegexCollationScope&) = delete;

  static bool is_c() { return is_c_; }

 private:
  static constinit inline thread_local bool is_c_ = false;
  bool before_;
};

// The matches of one pattern in one text, which outlives it.
class RegexSearcher {
 public:
  struct Match {
    regex::Groups groups;
    size_t begin = 0;
    size_t end = 0;
  };

  // 2201B if the pattern is wrong.
  static SqlResult<RegexSearcher> Of(std::string_view pattern, std::string_view flags,
                                     std::string_view text, regex::Need need);

  SqlResult<bool> Matches();
  SqlResult<std::optional<Match>> FindFrom(size_t from);
  // Where to look for the next match: an empty one moves on by a character.
  size_t After(const Match& match) const;

 private:
  explicit RegexSearcher(std::string_view text) : text_(text) {}

  std::string_view text_;
  // It has one of these two.
  std::optional<regex::Search> search_;
  old_regex::Compiled old_;
};

}  // namespace steno::sql
