// Finishes a recovery even if `steno debug recover` is interrupted. Once its ranges have a quorum
// again, nothing else shows that their ids are still to be skipped (id_repair.h).
//
// A node that adopts a range stores the time of that under PendingRecoveryKey. The command's last
// step deletes the key. If that step does not come, the node that has adopted a range last does its
// work, or any node that starts.
//
// `db` and `coordination` outlive the tasks.
#pragma once

#include <cstdint>

#include "coord/coordination.h"
#include "kv/api/keys.h"
#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

inline kv::Key PendingRecoveryKey() {
  return kv::keys::Setting("pending_recovery");
}

// Skips the lost ids, revokes outdated leases, and begins a history epoch.
Task<kv::KvResult<bool>> FinishRecovery(kv::Db* db, coord::Coordination* coordination);

// These two retry until the recovery is finished, or another adoption has taken it over.
Task<void> FinishRecoveryAfterAdoption(kv::Db* db, coord::Coordination* coordination,
                                       kv::Timestamp adopted, uint64_t generation);
Task<void> ResumePendingRecovery(kv::Db* db, coord::Coordination* coordination);

}  // namespace steno::server
