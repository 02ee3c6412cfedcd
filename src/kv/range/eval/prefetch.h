// Prefetch: keeps reads of a slow disk off the store's strand.
//
// While the disk is slow, a batch of reads sees only what the engine has cached. At the first miss
// other threads read the rest of the batch, several keys at a time, and discard what they read. The
// batch then continues on the strand and finds it in the block cache. The other threads touch no
// state of the replica, so they need no locks, and the checks of the lease stay where they are.
#pragma once

#include <cstddef>

#include "kv/range/replica_parts.h"

namespace steno::range {

// Whether reads should miss and prefetch rather than wait for the disk.
bool AvoidsDisk(const ReplicaParts& parts);

// Reads the batch's requests from position `first` on, and then runs `then` on the strand, unless
// the replica is gone. REQUIRES: the host has reader threads.
void Prefetch(const ReplicaParts& parts, const kv::BatchRequest& batch, size_t first, Work then);

}  // namespace steno::range
