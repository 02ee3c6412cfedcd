// template1, which installers connect to and new databases are copies of. A cluster gets it with
// the first connection to it, so that upgraded clusters have it too.
#pragma once

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns template1, and creates it first if it does not exist.
Task<SqlResult<DatabaseDescriptor>> EnsureTemplateDatabase(kv::Db* db);

}  // namespace steno::sql
