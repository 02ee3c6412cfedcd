// Begins and checks history epochs (kv/api/history_epoch.h).
#pragma once

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

// A new epoch begins at `now` if the transaction commits.
void BeginHistoryEpoch(kv::Txn* txn, kv::Timestamp now);
// Returns kSnapshotTooOld if `since` is in an earlier epoch.
Task<kv::KvResult<bool>> CheckHistoryEpoch(kv::Db* db, kv::Timestamp since);

}  // namespace steno::server
