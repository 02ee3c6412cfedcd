// The statements about tablespaces. Internal to the module.
//
// Only superusers create them, set `regions`, or change the goal of pg_default, which all others
// inherit: `regions` is a promise about rows, which the tablespace's owner may not take back.
#pragma once

#include <string>

#include "sql/catalog/objects/tablespaces.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// CREATE TABLESPACE, and ALTER TABLESPACE .. SET and RESET. A new goal is committed in a
// transaction of its own, so that the planner sees it while the statement waits.
Task<SqlResult<std::string>> RunTablespace(const ast::TablespaceStatement* statement,
                                           SchemaContext* context);
Task<SqlResult<std::string>> MoveAllInTablespace(const ast::AllInTablespaceStatement* statement,
                                                 SchemaContext* context);

// Locks it for a change of its record, and its name with `name_lock`. 42704.
Task<SqlResult<Tablespace>> LockTablespace(std::string name, SchemaContext* context,
                                           kv::LockStrength name_lock = kv::LockStrength::kShared);

}  // namespace steno::sql
