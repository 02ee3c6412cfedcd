// A dropped tablespace keeps its boundaries and its goal while rows remain in its span. Otherwise
// a merge or a move could carry them out of their regions.
#pragma once

#include <set>
#include <vector>

#include "kv/api/txn.h"

namespace steno::server {

// Deletes the records of those dropped tablespaces whose spans have been cleared.
Task<void> ForgetClearedTablespaces(kv::Db* db, std::vector<kv::TablespaceId> dropped);
// Returns those of `ids` whose spans are known to be clear.
Task<std::set<kv::TablespaceId>> FindClearedTablespaces(kv::Db* db, std::set<kv::TablespaceId> ids);

}  // namespace steno::server
