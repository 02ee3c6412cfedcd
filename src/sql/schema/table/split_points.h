// The SPLIT AT boundaries of a table whose indexes get new ids, by TRUNCATE or a rewrite.
#pragma once

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Gives each index of `after` the boundaries that it had in `before`, unless its key has changed.
Task<SqlStatus> KeepSplitPoints(const TableDescriptor* before, const TableDescriptor* after,
                                SchemaContext* context);

}  // namespace steno::sql
