// SET TABLESPACE. Internal to the module.
//
// The rows are rewritten under the table's lock, with new index ids, so a table that moves back
// never meets a span that is still to be cleared. Plans and readers of the past fare as with any
// other rewrite. The key of the table's lock does not move.
#pragma once

#include <string>

#include "sql/schema/statements.h"

namespace steno::sql {

// The action, on an open table (alter/row_work.h). The partitions of a partitioned table stay where
// they are.
Task<SqlStatus> SetTablespaceOfTable(std::string name, TableDescriptor* table,
                                     SchemaContext* context);
// Moves the statistics and owned sequences, once the rows have moved. The caller writes *table.
Task<SqlStatus> FinishMove(const TableDescriptor* before, TableDescriptor* table,
                           SchemaContext* context);

}  // namespace steno::sql
