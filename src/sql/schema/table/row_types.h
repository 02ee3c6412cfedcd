// Tables and views whose row types others use (catalog/type_names.h). Internal to this directory.
#pragma once

#include "sql/schema/schema_change.h"

namespace steno::sql {

// At the end of a statement. Stored values hold their fields by position and views name them, so
// such a relation can only get new columns at its end, or lose one by EraseColumn: 0A000.
// 42P16 if it now contains itself.
Task<SqlStatus> CheckRowTypes(SchemaContext* context);

// Removes the column from the table, and from the stored values of its row type.
Task<SqlStatus> EraseColumn(std::string name, TableDescriptor* table, SchemaContext* context);

}  // namespace steno::sql
