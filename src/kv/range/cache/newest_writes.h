// NewestWrites: up to when each index of a range was written, at most. Whoever has scanned much of
// one that nobody writes need not have it scanned again to prove that.
//
// Exact enough for whoever holds a latch of what is asked for, as NewestVersions is.
// Thread-compatible.
#pragma once

#include "absl/container/btree_map.h"
#include "kv/api/types.h"
#include "kv/mvcc/garbage_estimate.h"

namespace steno::range {

class NewestWrites {
 public:
  // What there is now is at or below `upto`.
  void Begin(kv::Timestamp upto);
  void OnApplied(const mvcc::VersionChanges& changes);
  // No version in the span is newer.
  kv::Timestamp NewestIn(const kv::Span& span) const;
  // The same for the whole range.
  kv::Timestamp newest() const { return newest_; }

 private:
  kv::Timestamp newest_ = kv::Timestamp::Max();
  kv::Timestamp before_ = kv::Timestamp::Max();
  absl::btree_map<kv::Key, kv::Timestamp> indexes_;  // by their prefixes: those written since
};

}  // namespace steno::range
