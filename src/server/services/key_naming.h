// Names keys for `steno node status` and `steno debug recover`, which must work without a quorum.
#pragma once

#include <string>
#include <vector>

#include "kv/api/types.h"
#include "kv/storage/engine.h"

namespace steno::server {

// Returns "/accounts/primary/12" for each key, by this store's copy of the catalog, which may be
// stale. The name is empty if the store does not have the descriptor of the key's table.
// For the key of a tablespace's record, it is the name of the tablespace.
std::vector<std::string> NameKeysLocally(const storage::Reader& store,
                                         const std::vector<kv::Key>& keys);

}  // namespace steno::server
