// Finds the indexes whose expressions may give another value than when an entry was written
// (ADR 25). Pure.
#pragma once

#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// `indexed`: IndexedValuesOf the table.
SqlResult<std::vector<IndexRecheck>> IndexRechecksOf(const TableDescriptor& table,
                                                     const std::vector<Assignment>& indexed,
                                                     CatalogView* view);

}  // namespace steno::sql
