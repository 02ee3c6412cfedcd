// Column aliases in stored SQL, as in `FROM t AS x (a, b)`. They go by position, so dropping a
// column that has one would give the later aliases to other columns. Pure.
#pragma once

#include <cstdint>

#include "sql/catalog/descriptor.h"
#include "sql/stored/stored_sql.h"

namespace steno::sql {

// Returns false if the text certainly has no list of column aliases.
bool MayHaveColumnAliases(const StoredSql& sql);
// Finds only the aliases that follow the table's name.
bool HasAliasForColumn(const StoredSql& sql, const TableDescriptor& table, uint32_t column_id);

}  // namespace steno::sql
