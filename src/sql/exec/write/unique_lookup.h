// Finds and locks the row that holds a key of a unique index.
#pragma once

#include <optional>

#include "kv/api/txn.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/table_codec.h"

namespace steno::sql {

SqlError DamagedRow();

// Returns all columns of the row whose entry in `index` has `key`, or nothing if there is none.
// Locks the entry and the row. All pointers outlive the task.
Task<SqlResult<std::optional<Row>>> LockRowByUniqueKey(kv::Txn* txn, const TableDescriptor* table,
                                                       const IndexDescriptor* index, kv::Key key);

}  // namespace steno::sql
