// Regular expressions that look around or refer back, which RE2 cannot do, over Boost.Regex.
//
// It tries all ways through a pattern. So that none stalls a node, a search gives up after some ten
// million steps, and all but these patterns go to RE2 (old_regex.h).
// Internal to the type library.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/sql_error.h"

namespace steno::sql::old_regex {

class BacktrackingRegex {
 public:
  struct Options {
    bool ignore_case = false;
    bool newline_stops_dot = false;
    bool line_anchors = false;
    bool longest = true;  // of all matches that begin at one place
  };

  // 2201B where the pattern is wrong. It is written as for RE2.
  static SqlResult<std::unique_ptr<const BacktrackingRegex>> Compile(const std::string& pattern,
                                                                     const Options& options);
  virtual ~BacktrackingRegex() = default;

  // The first match that begins at `from` or behind it, and its groups; those that took no part
  // have no data. Empty: there is none. 2201B: it takes too long to find out.
  virtual SqlResult<std::vector<std::string_view>> Find(std::string_view text,
                                                        size_t from) const = 0;
};

}  // namespace steno::sql::old_regex
