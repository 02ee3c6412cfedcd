// A dropped tablespace keeps its boundaries and its goal while rows remain in its span. Otherwise
// a merge or a move could carry them out of their regions.
#pragma once

#include <vector>

#include "kv/api/txn.h"

namespace steno::server {

// Deletes the records of those dropped tablespaces whose spans have been cleared.
Task<void> ForgetClearedTablespaces(kv::Db* db, std::vector<kv::TablespaceId> dropped);

}  // namespace steno::server
