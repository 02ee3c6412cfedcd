// A whole row in a stored check, index expression or trigger condition: ROW(a, b, marker). It lists
// its columns, so that a partition's copy keeps their order, and DDL keeps the list complete. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/stored/stored_sql.h"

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

StoredSql WithRowListsChanged(const StoredSql& sql, const std::function<void(RowList*)>& change);
// Prints the lists as users write them. `table` is quoted; if empty, its rows stay ROW(..).
std::string WithWholeRowsShown(std::string_view text, std::string_view table);

}  // namespace steno::sql
