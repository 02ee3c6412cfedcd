// Locks keys, or checks that they exist, without holding all their values in memory.
#pragma once

#include <cstddef>
#include <vector>

#include "kv/api/txn.h"

namespace steno::sql {

// With SKIP LOCKED, a byte limit costs a round trip if a key is skipped, since the reply does not
// say why. So reads of up to so many keys, as job queues make them, have none.
inline constexpr size_t kSkipLockedKeysUnlimited = 32;

// Like Txn::MultiGet, but a value that exists may be returned empty if it is longer than
// `kept_bytes`. Only a lock makes it skip a key.
Task<kv::KvResult<std::vector<kv::GetResult>>> GetPresence(kv::Txn* txn, std::vector<kv::Key> keys,
                                                           kv::GetOptions options,
                                                           size_t kept_bytes = 0);

}  // namespace steno::sql
