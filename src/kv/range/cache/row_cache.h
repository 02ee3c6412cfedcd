// RowCache: what a range remembers of its rows, so that reads and commits need not ask the engine.
//
// Every change to the range's rows goes through Update() or Invalidate(), so the parts cannot
// disagree. The cache is exact for whoever holds a latch of the keys. Thread-compatible.
#pragma once

#include "kv/range/cache/newest_versions.h"
#include "kv/range/cache/newest_writes.h"
#include "kv/range/cache/recent_writes.h"
#include "kv/range/cache/scan_cache.h"

namespace steno::range {

class RowCache {
 public:
  // `memory` outlives the cache. If it is null, the cache has a budget of its own.
  explicit RowCache(VersionMemory* memory = nullptr)
      : points_(memory),
        scans_(memory),
        recent_(memory != nullptr ? memory->recent_writes() : nullptr) {}

  // Follows a command's writes. Commands must come in log order.
  void Update(const storage::WriteBatch& writes) {
    points_.OnApplied(writes);
    scans_.OnApplied(writes);
    recent_.OnApplied(writes);
  }
  // Anything may have been written in `span`.
  void Invalidate(const kv::Span& span) {
    points_.Clear();
    recent_.Stop();
    scans_.Forget(span);
  }
  // The range no longer holds `span`. Cached points there are harmless, since nobody asks for them.
  void OnSplitOff(const kv::Span& span) { scans_.Forget(span); }
  void Clear() {
    points_.Clear();
    recent_.Stop();
    scans_.Clear();
  }

  NewestVersions& points() { return points_; }
  ScanCache& scans() { return scans_; }
  NewestWrites& index_writes() { return index_writes_; }
  // See RecentWrites::KeysIn. The keys are valid until the next command.
  std::optional<std::vector<kv::KeyView>> KeysWrittenIn(const kv::Span& span, kv::Timestamp after,
                                                        kv::Timestamp upto, size_t entries_max) {
    if (!recent_.active()) recent_.Start(index_writes_.newest());
    return recent_.KeysIn(span, after, upto, entries_max);
  }
  void ShedRecentWrites() { recent_.Shed(); }

 private:
  NewestVersions points_;
  ScanCache scans_;
  NewestWrites index_writes_;
  RecentWrites recent_;
};

}  // namespace steno::range
