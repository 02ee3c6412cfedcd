// Values of regclass and its kin are OIDs that print as names, and names come from the catalog.
#pragma once

#include "sql/plan/logical.h"
#include "sql/types/own_types.h"

namespace steno::sql {

// Returns true if the statement may convert such a value to text: in its result, in a row, or as
// the argument of a function such as to_json(). Comparing or copying one does not count.
// `own` may be null.
bool PrintsObjectNames(const LogicalStatement& statement, const OwnTypes* own);

// Whether the type is regclass or one of its kin, or an array or composite type that has one.
bool HoldsObjectIds(TypeId type, const OwnTypes* own);

// The same two for regconfig and regdictionary, whose built-in objects need no catalog.
bool PrintsSearchNames(const LogicalStatement& statement);
bool HoldsSearchNames(TypeId type);

}  // namespace steno::sql
