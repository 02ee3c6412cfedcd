// Column aliases of a function in FROM go by position. If its row type loses a field, the later
// aliases move to other fields. Pure.
#pragma once

#include <string>

#include "sql/catalog/catalog_view.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct NameLog;  // name_log.h

struct DroppedField {
  DescriptorId type = 0;  // the composite type, or the RowTypeId of the table
  std::string name;
};

// Returns whether the drop would move an alias that the tree of the log may use.
SqlResult<bool> ShiftsUsedAlias(const NameLog& log, const DroppedField& field, CatalogView* view);

}  // namespace steno::sql
