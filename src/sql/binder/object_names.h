// Values of regclass and its kin are OIDs that print as names, and names come from the catalog.
#pragma once

#include "sql/plan/logical.h"

namespace steno::sql {

// Returns true if the statement may convert such a value to text: in its result, in a row, or as
// the argument of a function such as to_json(). Comparing or copying one does not count.
bool PrintsObjectNames(const LogicalStatement& statement);

}  // namespace steno::sql
