// Holds keep dropped rows from being cleared while backups read them.
//
// Each running backup has a key with the time until which it holds. sql::BackupHoldKey() has the
// latest of these times, and is the one that is read before rows are cleared.
#pragma once

#include <cstdint>

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

kv::Span BackupHolds();

// A backup is named by its time. These write in `txn`.
void RenewBackupHold(kv::Txn* txn, kv::Timestamp backup, int64_t until_us);
Task<kv::KvResult<bool>> ReleaseBackupHold(kv::Timestamp backup, int64_t now_us, kv::Txn* txn);

}  // namespace steno::server
