// The value of the setting steno.fence.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/sql_error.h"

namespace steno::sql {

// steno.fence as it is kept: "job:4711, other:12". A name may stand in double quotes, and has to if
// it has a comma or begins with a quote; two quotes are one then. 22023 where it is no such list.
struct NamedToken {
  std::string name;
  int64_t token = 0;
};
SqlResult<std::vector<NamedToken>> ParseFences(std::string_view text);

}  // namespace steno::sql
