// Which reads this node's own replicas can answer.
#pragma once

#include <optional>

#include "kv/txn/txn_context.h"

namespace steno::txn {

// Returns the range of `key` if this node leads it or holds a read lease. `time` is
// the transaction's; null if the read is its only one.
std::optional<RangeCache::ServedRange> FindLocal(const TxnContext& context, kv::KeyView key,
                                                 const ReadTime* time);

}  // namespace steno::txn
