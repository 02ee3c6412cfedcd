// RemovedSpans: where so many versions were removed that what the engine keeps of them (a marker
// for each, until it is compacted) is in the way of scans. Every replica compacts for itself, as
// the files are its own.
//
//   applied ─► OnApplied ─► grows ─► Take: nothing more came since the last one ─► compact
//
// Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "absl/functional/function_ref.h"
#include "kv/mvcc/garbage_estimate.h"

namespace steno::mvcc {

class RemovedSpans {
 public:
  // Fewer are not worth it, nor so many more each time that a long pass needs no end for it.
  explicit RemovedSpans(int64_t versions_min, int64_t versions_max = int64_t{1} << 20)
      : versions_min_(versions_min), versions_max_(versions_max) {}

  // A large version counts as one for each 8 KiB, by the sizes that `estimate` knows.
  void OnApplied(const VersionChanges& changes, const GarbageEstimate& estimate);
  // A span to compact. Called now and then: what still grows is left for the next time.
  // So is a span whose compaction would rewrite far more than it frees, by `bytes_in`.
  std::optional<kv::Span> Take(absl::FunctionRef<uint64_t(const kv::Span&)> bytes_in);

 private:
  struct Removed {
    kv::Key first;
    kv::Key last;
    int64_t versions = 0;
    int64_t bytes = 0;            // estimated
    int64_t span_bytes = 0;       // when it was last measured
    int64_t versions_before = 0;  // at the last Take()
  };

  const int64_t versions_min_;
  const int64_t versions_max_;
  std::map<kv::Key, Removed> indexes_;  // by prefix
};

}  // namespace steno::mvcc
