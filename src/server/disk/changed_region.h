// A node that is started in another region must not go on replicating rows that may not be there.
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "kv/api/types.h"
#include "kv/storage/engine.h"

namespace steno::server {

// Fails if the store has a replica that was placed within `regions`, and `locality` is outside.
absl::Status CheckRegionOfStore(const storage::Reader& store, kv::NodeId node,
                                std::string_view locality);

// The check above runs before the Raft log is replayed, so it sees flushed descriptors only.
// Flushes the store if it has a confined replica.
absl::Status PersistRegionsOfStore(storage::Engine* store);

}  // namespace steno::server
