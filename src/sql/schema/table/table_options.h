// The options of a table or materialized view: WITH (..) and SET (..). Internal to the module.
#pragma once

#include <vector>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Stores the options in place of those with the same names. Warns of unknown ones. 22023.
SqlStatus SetTableOptions(const std::vector<ast::Option>& options, TableDescriptor* table,
                          const SchemaContext& context);

void ResetTableOption(const std::string& name, TableDescriptor* table);

}  // namespace steno::sql
