// The backup fence keeps bulk writes out of a time that incremental backups no longer look at.
//
// A bulk write stores rows at its transaction's read timestamp, which may lie before a backup that
// was taken meanwhile. So the next incremental backup starts below every open transaction that the
// nodes have reported. An unreachable node reports nothing. Instead of waiting for it, a backup
// raises the fence to its starting point before it reads any row, and a transaction with bulk
// writes reads the fence after its last one. Either the backup sees all those rows, or the
// transaction sees the fence and fails with a retryable error.
#pragma once

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::txn {

kv::Key BackupFenceKey();

// The fence never moves back.
Task<kv::KvResult<bool>> RaiseBackupFence(kv::Db* db, kv::Timestamp to);
// Returns kRetry if rows that were written at `written_at` are behind the fence.
Task<kv::KvResult<bool>> CheckBackupFence(kv::Db* db, kv::Timestamp written_at);

}  // namespace steno::txn
