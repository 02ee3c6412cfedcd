// The boundaries of SPLIT AT (placement_records.h), for an index whose rows get new keys.
#pragma once

#include <utility>
#include <vector>

#include "kv/api/txn.h"

namespace steno::kv {

// For each pair of index prefixes, records the kept boundaries of the first index in the second
// too. The planner splits there once `txn` has committed.
Task<KvResult<bool>> CopyKeptBoundaries(Db* db, Txn* txn, std::vector<std::pair<Key, Key>> indexes);

}  // namespace steno::kv
