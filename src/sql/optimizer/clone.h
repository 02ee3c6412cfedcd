// Copies of logical plans, for planning a part in a second way. Pure.
#pragma once

#include "sql/plan/logical.h"

namespace steno::sql {

// The copy has the same column ids, so a plan must use only one of the two for the same rows.
// Returns null if the tree has parts that are not worth it. REQUIRES: it locks no rows.
LogicalPtr Clone(const LogicalNode& node);

}  // namespace steno::sql
