#include "kv/mvcc/removed_spans.h"

#include <algorithm>
#include <utility>

namespace steno::mvcc {

void RemovedSpans::OnApplied(const VersionChanges& changes, const GarbageEstimate& estimate) {
  constexpr int64_t kVersionBytes = 8 << 10;
  for (const VersionChanges::Index& change : changes.indexes) {
    if (change.removed == 0) continue;
    Removed& removed = indexes_[change.prefix];
    const bool first = removed.versions == 0;
    if (first || change.first_removed < removed.first) removed.first = change.first_removed;
    if (first || change.last_removed > removed.last) removed.last = change.last_removed;
    removed.versions +=
        change.removed * (1 + (estimate.AverageBytes(change.prefix) / kVersionBytes));
  }
  changes.EraseCleared(&indexes_);
}

std::optional<kv::Span> RemovedSpans::Take() {
  std::optional<kv::Span> span;
  for (auto it = indexes_.begin(); it != indexes_.end();) {
    Removed& removed = it->second;
    const bool grows = removed.versions != std::exchange(removed.versions_before, removed.versions);
    const bool enough = removed.versions >= versions_min_;
    if (span.has_value() || !enough || (grows && removed.versions < versions_max_)) {
      ++it;
      continue;
    }
    span = kv::Span{std::move(removed.first), std::move(removed.last) + '\0'};
    it = indexes_.erase(it);
  }
  return span;
}

}  // namespace steno::mvcc
