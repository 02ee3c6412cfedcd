// The options of a table or materialized view: WITH (..) and SET (..). Internal to the module.
#pragma once

#include <vector>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Stores the options in place of those with the same names. 22023, 0A000.
Task<SqlStatus> SetTableOptions(const std::vector<ast::Option>* options, TableDescriptor* table,
                                SchemaContext* context);

// Checks the names of the options of an index or a key. 22023.
SqlStatus CheckIndexOptions(const std::vector<ast::Option>& options);
// Keeps them for the catalog and dumps, from cluster format 9 on. Vector indexes take their own.
void KeepIndexOptions(const std::vector<ast::Option>& options, ClusterFormat format,
                      IndexDescriptor* index);

// The warning for a role that tries to turn off foreign keys and is no superuser.
SqlError ForeignKeysStayOn();

void ResetTableOption(const std::string& name, TableDescriptor* table);

}  // namespace steno::sql
