// How a whole row appears in the text of a check, an index expression or a trigger condition:
// ROW(a, b, marker). That of a tree lists no columns. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/stored/reference.h"

namespace steno::sql {

struct RowList {
  enum class Row : uint8_t { kOfTable, kOld, kNew };
  Row row = Row::kOfTable;
  bool is_field = false;  // of another row, in which "t.*" would list the columns
  std::vector<std::string> columns = {};

  // "old" or "new"; empty for the table's row.
  std::string_view name() const;
  Reference marker() const;
};

// Prints the lists as users write them. `table` is quoted; if empty, its rows stay ROW(..).
std::string WithWholeRowsShown(std::string_view text, std::string_view table);

}  // namespace steno::sql
