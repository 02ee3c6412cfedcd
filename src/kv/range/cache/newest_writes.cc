#include "kv/range/cache/newest_writes.h"

#include <algorithm>

#include "kv/api/keys.h"

namespace steno::range {

void NewestWrites::Begin(kv::Timestamp upto) {
  before_ = newest_ = upto;
  indexes_.clear();
}

void NewestWrites::OnApplied(const mvcc::VersionChanges& changes) {
  for (const mvcc::VersionChanges::Index& change : changes.indexes) {
    if (change.newest.empty()) continue;
    kv::Timestamp& newest = indexes_[change.prefix];
    newest = std::max(newest, change.newest);
    newest_ = std::max(newest_, change.newest);
  }
  // The same commands may have written there again, so the bound has to outlive the entry.
  for (const kv::Span& span : changes.cleared) before_ = NewestIn(span);
  changes.EraseCleared(&indexes_);
}

kv::Timestamp NewestWrites::NewestIn(const kv::Span& span) const {
  kv::Timestamp newest = before_;
  const kv::Key first(kv::keys::IndexPrefixOf(span.start));
  for (auto it = indexes_.lower_bound(first); it != indexes_.end(); ++it) {
    if (it->first != first && (span.point() || it->first >= span.end)) break;
    newest = std::max(newest, it->second);
  }
  return newest;
}

}  // namespace steno::range
