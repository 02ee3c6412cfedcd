// information_schema shows only the objects that the user owns or has a privilege on, unlike
// pg_catalog.
#pragma once

#include <vector>

#include "sql/catalog/virtual/virtual_table.h"

namespace steno::sql {

// Removes the rows of `table` that the user may not see, and clears the definitions that only an
// owner may see. Leaves other tables alone.
void HideInaccessibleRows(const VirtualTable& table, const VirtualContext& context,
                          std::vector<Row>* rows);

}  // namespace steno::sql
