// The stored xmin of a row (ADR 39). Pure.
//
// It is the last field of the row's value, and no descriptor lists it. A statement that reads it
// uses a copy of the table with one more column, so other statements do not decode it.
#pragma once

#include <cstdint>

#include "sql/catalog/descriptor.h"
#include "sql/expr/function_host.h"

namespace steno::sql {

// Above the ids of columns, and a multiple of 63: in a kv::ColumnMask it shares its bit only with
// every 63rd column.
inline constexpr uint32_t kRowVersionId = 63 * 2080;

// Zero: the row is stored without one.
enum class RowVersion : uint32_t { kNone = 0 };

bool HasRowVersions(const TableDescriptor& table);

// Returns the version that the session's transaction gives to the rows of `table`. It stays the
// same if the server retries the transaction. `session` may be null.
RowVersion RowVersionFor(const TableDescriptor& table, const FunctionHost* session);

// Returns a copy whose last column is the version. Like the columns of index expressions, it is
// hidden and computed: it has no default, and encoders do not take it from the row.
TablePtr WithRowVersion(const TableDescriptor& table);

}  // namespace steno::sql
