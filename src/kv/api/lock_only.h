// Locking rows that a transaction has already read.
#pragma once

#include "kv/api/columns.h"

namespace steno::kv {

// GetOptions::columns of a MultiGet whose caller relies on nothing, not even presence, because it
// has read these whole rows in the current view. If the transaction takes no more row locks, such a
// call sends nothing and returns no values: the commit validates the earlier read.
inline constexpr ColumnMask kLockOnly = 0;

}  // namespace steno::kv
