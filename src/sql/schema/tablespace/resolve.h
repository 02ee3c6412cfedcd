// Which tablespace a clause names, and where a new object goes. Internal to the module.
//
// Release 0.4 ignores TABLESPACE clauses, so an unknown name is ignored with a warning. It is 42704
// where a typo could put rows outside their regions: in a database that uses a tablespace with
// `regions`, and for a role that may create in one.
#pragma once

#include <optional>
#include <string>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Returns the tablespace that rows of the current database are to be put in, or nullopt if the
// name is ignored. DROP TABLESPACE then waits for the transaction. 42704; 42501 without CREATE on
// it, unless it is the database's; 55000 if it has not been placed yet.
Task<SqlResult<std::optional<kv::TablespaceId>>> ResolveTablespace(std::string name,
                                                                   SchemaContext* context);
// The same for a database, whose clause is never ignored. `present` needs no privilege, and
// is returned if `name` is empty.
Task<SqlResult<kv::TablespaceId>> ResolveTablespaceOfDatabase(std::string name,
                                                              kv::TablespaceId present,
                                                              SchemaContext* context);
// Only looks the name up, by the rule for unknown names.
Task<SqlResult<std::optional<kv::TablespaceId>>> LookUpTablespace(std::string name,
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
