// Changes of the fields or labels of a type whose values are stored. Internal to the module.
#pragma once

#include <string>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Values hold their fields by position, so this rewrites each table that has values of the type,
// also inside arrays and other types. Returns whether there is one. Call it before the type's new
// definition is stored. 0A000 if there is one, and a definition relies on the old fields.
Task<SqlResult<bool>> DropStoredField(TypePtr type, std::string field, SchemaContext* context);

// Call it before `type` gains a field or a label. A recovery from a lost majority can lose such a
// change and keep the rows that use it, whose values the new member would take over. In a cluster
// that was recovered, this reads all values of the type, and returns XX001 if one does not fit it.
Task<SqlStatus> CheckNoLostMembers(TypePtr type, SchemaContext* context);

}  // namespace steno::sql
