// How long rows and the keys of their entries may be: 54000 beyond it. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Ranges remember keys whole that were read, written or locked, so a few long ones would take the
// memory of a node. The bound is above all that fits into an index of PostgreSQL, compressed.
inline constexpr size_t kIndexKeyBytesMax = 16 << 20;
// A row is one entry of a range's log, and goes to other nodes in one piece.
inline constexpr size_t kRowBytesMax = 64 << 20;

// Looks at an entry of the index; the table's rows themselves are entries of the primary one.
SqlStatus CheckEntrySize(const IndexDescriptor& index, std::string_view key,
                         std::string_view value);
// Looks at all entries that the row will have. `old_row`: the one that it replaces, or none. Keys
// that stay as they were may be longer, as earlier releases took them.
SqlStatus CheckEntrySizes(const TableDescriptor& table, std::span<const Datum> row,
                          std::span<const Datum> old_row = {});

}  // namespace steno::sql
