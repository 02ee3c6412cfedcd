// Lets only the newest attempt to restore a cluster commit.
//
// All attempts write the same keys outside their transactions, and each begins by clearing them. So
// an attempt takes a number first, and commits only while that is still the newest one.
#pragma once

#include <cstdint>

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

inline constexpr char kRestoreOvertaken[] =
    "another restore into this cluster has run at the same time; if that fails too, run one again";

// Ends all attempts once `txn` commits, and returns the number of a new one.
Task<kv::KvResult<int64_t>> NextRestoreAttempt(kv::Txn* txn);
// Returns kRetry if `attempt` has ended.
Task<kv::KvResult<bool>> CheckRestoreAttempt(kv::Txn* txn, int64_t attempt);
// The same after writing or clearing rows. That may have hit a newer attempt, which then ends too.
Task<kv::KvResult<bool>> ConfirmRestoreAttempt(kv::Db* db, int64_t attempt);
// Makes `txn` commit only if `attempt` lasts until then.
Task<kv::KvResult<bool>> FinishRestoreAttempt(kv::Txn* txn, int64_t attempt);

}  // namespace steno::server
