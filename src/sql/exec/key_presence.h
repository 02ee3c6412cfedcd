// Locks keys, or checks that they exist, without holding all their values in memory.
#pragma once

#include <vector>

#include "kv/api/txn.h"

namespace steno::sql {

// Like Txn::MultiGet, but a value that exists may be returned empty.
Task<kv::KvResult<std::vector<kv::GetResult>>> GetPresence(kv::Txn* txn, std::vector<kv::Key> keys,
                                                           kv::GetOptions options);

}  // namespace steno::sql
