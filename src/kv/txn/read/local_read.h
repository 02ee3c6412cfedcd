// Which reads this node's own replicas can answer.
#pragma once

#include <optional>

#include "kv/txn/txn_context.h"

namespace steno::txn {

// Returns the range of `key` if this node leads it or holds a read lease. `time` is
// the transaction's; null if the read is its only one.
std::optional<RangeCache::ServedRange> FindLocal(const TxnContext& context, kv::KeyView key,
                                                 const ReadTime* time);

// These may be outdated, so they decide only what an operation costs.
// Whether every node keeps a read lease on the key (`local_reads = fresh`).
inline bool HasStandingLeases(const TxnContext& context, kv::KeyView key) {
  return context.goals != nullptr && context.goals->LocalReadsOf(key) == kv::LocalReadMode::kFresh;
}
// Whether each region has a replica of what the batch reads first. `goals` may be null.
bool HasLocalReads(const PublishedGoals* goals, const kv::BatchRequest& batch);

}  // namespace steno::txn
