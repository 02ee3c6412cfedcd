// Who may use locks, elections and logs. Before cluster format 9, every role may.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/access/roles.h"
#include "sql/coordination/host.h"
#include "sql/types/batch.h"

namespace steno::sql {

// Returns whether the user has the privileges of `over_all`, which is pg_read_all_data or
// pg_write_all_data. 42501 if it has neither those nor those of pg_use_coordination.
Task<SqlResult<bool>> CheckMayCoordinate(const CoordinationHost* host, DescriptorId over_all);

// 42501 unless the user has `needed`, SELECT or INSERT, on the log. With INSERT, a log that does
// not exist yet becomes the user's.
Task<SqlStatus> CheckMayUseLog(const CoordinationHost* host, std::string log, Privileges needed);

// The result of steno.log_privileges().
Task<SqlResult<std::vector<Row>>> ListLogPrivileges(const CoordinationHost* host, std::string log);

}  // namespace steno::sql
