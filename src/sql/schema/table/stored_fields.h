// Dropping a field of a composite type or row type whose values are stored. Internal to the module.
#pragma once

#include <string>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Values hold their fields by position, so this rewrites each table that has values of the type,
// also inside arrays and other types. Returns whether there is one. Call it before the type's new
// definition is stored. 0A000 if there is one, and a definition relies on the old fields.
Task<SqlResult<bool>> DropStoredField(TypePtr type, std::string field, SchemaContext* context);

}  // namespace steno::sql
