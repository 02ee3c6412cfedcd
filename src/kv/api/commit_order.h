// Change streams order transactions by commit timestamp alone. A transaction can read a version at
// exactly its read timestamp, so one that streams deliver must commit above that timestamp.
// Otherwise it could arrive before a transaction whose writes it has seen.
#pragma once

#include <algorithm>
#include <span>

#include "kv/api/operation_log_keys.h"

namespace steno::kv {

// REQUIRES: `writes` are sorted by key.
inline bool MustCommitAboveReads(std::span<const Write> writes) {
  static const Key& first_log = *new Key(OperationLogsIn(kDefaultTablespace).start);
  return std::any_of(std::ranges::lower_bound(writes, first_log, {}, &Write::key), writes.end(),
                     [](const Write& write) { return IsInOperationLog(write.key); });
}

}  // namespace steno::kv
