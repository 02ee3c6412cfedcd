// The options of a table or materialized view: WITH (..) and SET (..). Internal to the module.
#pragma once

#include <vector>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Stores the options in place of those with the same names. Warns of unknown ones. 22023.
Task<SqlStatus> SetTableOptions(const std::vector<ast::Option>* options, TableDescriptor* table,
                                SchemaContext* context);

// Warns of num_replicas among the options of an index or a key.
void WarnOfIndexOptions(const std::vector<ast::Option>& options, SchemaContext* context);

// The warning for a role that tries to turn off foreign keys and is no superuser.
SqlError ForeignKeysStayOn();

void ResetTableOption(const std::string& name, TableDescriptor* table);

}  // namespace steno::sql
