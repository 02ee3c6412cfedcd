#include "kv/mvcc/removed_spans.h"

#include <algorithm>
#include <utility>

namespace steno::mvcc {

void RemovedSpans::OnApplied(const VersionChanges& changes, const GarbageEstimate& estimate) {
  constexpr int64_t kVersionBytes = 8 << 10;
  constexpr int64_t kUnknownValueBytes = 1 << 10;
  for (const VersionChanges::Index& change : changes.indexes) {
    if (change.removed == 0) continue;
    Removed& removed = indexes_[change.prefix];
    const bool first = removed.versions == 0;
    if (first || change.first_removed < removed.first) removed.first = change.first_removed;
    if (first || change.last_removed > removed.last) removed.last = change.last_removed;
    const int64_t average = estimate.AverageBytes(change.prefix);
    removed.versions += change.removed * (1 + (average / kVersionBytes));
    const int64_t value_bytes = average > 0 ? average : kUnknownValueBytes;
    removed.bytes += change.removed * (std::ssize(change.last_removed) + value_bytes);
  }
  changes.EraseCleared(&indexes_);
}

std::optional<kv::Span> RemovedSpans::Take(absl::FunctionRef<uint64_t(const kv::Span&)> bytes_in) {
  constexpr int64_t kRewrittenPerFreedMax = 10;
  std::optional<kv::Span> span;
  for (auto it = indexes_.begin(); it != indexes_.end();) {
    Removed& removed = it->second;
    const bool grows = removed.versions != std::exchange(removed.versions_before, removed.versions);
    const auto pays = [&removed] {
      return removed.span_bytes <= kRewrittenPerFreedMax * removed.bytes;
    };
    const bool enough = removed.versions >= versions_min_ && pays();
    if (span.has_value() || !enough || (grows && removed.versions < versions_max_)) {
      ++it;
      continue;
    }
    const kv::Span keys{removed.first, removed.last + '\0'};
    removed.span_bytes = static_cast<int64_t>(bytes_in(keys));
    if (pays()) span = keys;
    it = span.has_value() ? indexes_.erase(it) : std::next(it);
  }
  return span;
}

}  // namespace steno::mvcc
