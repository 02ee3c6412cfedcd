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
  static const Span& logs =
      *new Span(keys::TableSpan(keys::InDefaultTablespace(kOperationLogTable)));
  const auto first = std::ranges::lower_bound(writes, logs.start, {}, &Write::key);
  return first != writes.end() && first->key < logs.end;
}

}  // namespace steno::kv
