// Tables and views whose row types others use (catalog/type_names.h). Internal to this directory.
#pragma once

#include "sql/schema/schema_change.h"

namespace steno::sql {

// At the end of a statement. Stored values hold their fields by position and views name them, so
// such a relation can only get new columns at its end: 0A000. 42P16 if it now contains itself.
Task<SqlStatus> CheckRowTypes(SchemaContext* context);

// Whether it uses a row type or is a domain over a user-defined type, which release 0.2 lacks.
bool UsesNewTypes(const Descriptor& descriptor);

// 0A000 if an index, check or generated column takes the field from a column of the type. Stored
// expressions name fields, so the table would be unusable after a rename.
Task<SqlStatus> CheckFieldNotInExpressions(DescriptorId type, std::string field,
                                           SchemaContext* context);

// Returns whether the SQL has `part`, which ends with a name, and not the start of a longer one.
bool ContainsName(std::string_view text, std::string_view part);

}  // namespace steno::sql
