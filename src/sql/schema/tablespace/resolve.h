// Which tablespace a clause names, and where a new object goes. Internal to the module.
#pragma once

#include <string>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Returns the tablespace that rows of the current database are to be put in. DROP TABLESPACE then
// waits for the transaction. 42704; 42501 without CREATE on it, unless it is the database's; 55000
// if it has not been placed yet.
Task<SqlResult<kv::TablespaceId>> ResolveTablespace(std::string name, SchemaContext* context);
// The same for a database. `present` needs no privilege, and is returned if `name` is empty.
Task<SqlResult<kv::TablespaceId>> ResolveTablespaceOfDatabase(std::string name,
                                                              kv::TablespaceId present,
                                                              SchemaContext* context);

// The current database's. It is pg_default for a statement that creates temporary objects.
Task<SqlResult<kv::TablespaceId>> TablespaceOfCurrentDatabase(SchemaContext* context);
// The first of: the clause, which may be empty; the tablespace of `parent`, which may be null;
// default_tablespace; the database's.
Task<SqlResult<kv::TablespaceId>> TablespaceOfNewTable(std::string clause,
                                                       const TableDescriptor* parent,
                                                       SchemaContext* context);
// An index is stored with its table. Sends a notice if its clause, which may be empty, differs.
Task<SqlStatus> CheckTablespaceOfIndex(std::string clause, kv::TablespaceId of_table,
                                       SchemaContext* context);

}  // namespace steno::sql
