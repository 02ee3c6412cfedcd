// The privilege to call a user-defined function.
#pragma once

#include "sql/catalog/catalog_view.h"

namespace steno::sql {

// EXECUTE, which everybody has unless it was taken away. Functions in views and in what is stored
// with tables are called by whoever uses these, not by their owners.
SqlStatus CheckMayExecute(CatalogView* view, DescriptorId user, const RoutineDescriptor& all,
                          DescriptorId oid);

}  // namespace steno::sql
