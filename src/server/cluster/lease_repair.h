// Revokes the coordination leases that a recovery may have revived. If the release of a lock was
// lost, its former holder would have it again, and its token would pass the fence.
#pragma once

#include <cstdint>

#include "coord/coordination.h"
#include "runtime/task.h"

namespace steno::server {

// Always releases the locks of SQL. If a range with keys or leases may have been recovered, it
// revokes every lease and deletes every leased key, because etcd clients can use any as a lock.
// Ranges below `generation` were not recovered.
// It may be repeated. `coordination` outlives the task.
Task<coord::KeysResult<bool>> RevokeOutdatedLeases(coord::Coordination* coordination,
                                                   uint64_t generation);

}  // namespace steno::server
