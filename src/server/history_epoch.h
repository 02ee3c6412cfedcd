// The history epoch is the time of the last `steno debug recover`. Recovery may discard committed
// writes without leaving a deletion, so a copy made before the epoch cannot be brought up to date
// by reading the changes since then.
#pragma once

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

kv::Key HistoryEpochKey();
// A new epoch begins at `now` if the transaction commits.
void BeginHistoryEpoch(kv::Txn* txn, kv::Timestamp now);
// Returns kSnapshotTooOld if `since` is in an earlier epoch.
Task<kv::KvResult<bool>> CheckHistoryEpoch(kv::Db* db, kv::Timestamp since);

}  // namespace steno::server
