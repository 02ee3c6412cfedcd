// Reads that rely on some columns of a row, and so conflict only with writes that change one of
// them (ADR 19). KV does not parse values: SQL gives each store a ColumnComparer.
#pragma once

#include <cstdint>
#include <string_view>

#include "kv/api/types.h"

namespace steno::kv {

// A set of columns. Several columns may share a bit, which can only add conflicts.
using ColumnMask = uint64_t;
inline constexpr ColumnMask kAllColumns = ~ColumnMask{0};
// Whether the key has a value. Every read relies on that.
inline constexpr ColumnMask kPresence = 1;

// Nodes send masks to each other, so this mapping is part of the format.
constexpr ColumnMask MaskOfColumn(uint32_t column_id) {
  return ColumnMask{2} << (column_id % 63);
}

struct ColumnRead {
  Key key;
  ColumnMask columns = kAllColumns;
};

// Returns the columns in which two values of one key differ, or kAllColumns if either is not a row.
using ColumnComparer = ColumnMask (*)(std::string_view before, std::string_view after);

}  // namespace steno::kv
