// The kv::ColumnComparer for rows. Tuples describe themselves, so it needs no descriptor. Pure.
#pragma once

#include <string_view>

#include "kv/api/columns.h"

namespace steno::sql {

// Compares bytes, not values: 1.0 differs from 1.00, and an absent column from NULL.
kv::ColumnMask ChangedColumns(std::string_view before, std::string_view after);

}  // namespace steno::sql
