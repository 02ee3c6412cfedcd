// GarbageEstimate: where in a range versions gather that nobody will need, so that collecting them
// costs nothing where nothing is written, and looks through no more than the indexes concerned.
//
//   written ─► gathers ──enough──► waits ──all of it below the horizon──► Due ─► OnCollected
//                 ▲                                                                  │
//                 └────────────────── what came in the meantime ◄────────────────────┘
//
// It is fed with what every replica applies, so a new leaseholder knows what the one before knew. A
// deletion leaves two versions to collect, itself and what it hides; a value leaves one if it took
// the place of another. Commands do not tell whether it did, so it is counted: an index that only
// grows is looked through in vain each time it has grown by a share. Nothing outlives a restart;
// then all is due once. A few large versions are enough too; each is taken to have the average size
// of the index's recent values.
//
// Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/encoding.h"
#include "kv/api/types.h"
#include "kv/storage/write_batch.h"

namespace steno::mvcc {

// The versions that some commands write and remove, index by index.
struct VersionChanges {
  struct Index {
    kv::Key prefix;       // keys::IndexPrefixOf
    int64_t garbage = 0;  // that is made by them, at most
    int64_t values = 0;   // versions that are no deletions
    int64_t value_bytes = 0;
    kv::Timestamp newest;  // of what is written
    int64_t removed = 0;
    // The ends of what is removed.
    kv::Key first_removed;
    kv::Key last_removed;
  };
  // An index may be there more than once.
  std::vector<Index> indexes;
  // Spans whose versions are all deleted.
  std::vector<kv::Span> cleared;

  void Add(const storage::WriteBatch& command);
  // Erases the indexes that were cleared as a whole from a map by prefix.
  template <typename Map>
  void EraseCleared(Map* by_prefix) const {
    for (const kv::Span& span : cleared) {
      auto it = by_prefix->lower_bound(span.start);
      while (it != by_prefix->end() && PrefixEnd(it->first) <= span.end) it = by_prefix->erase(it);
    }
  }
};

class GarbageEstimate {
 public:
  struct Trigger {
    // Versions to collect that are worth a pass over an index...
    int64_t versions = 1000;
    // ... and how many of them there must be for each key that the last pass has seen there.
    double share = 0.2;
    // Fewer than `versions` are enough if they have this size.
    int64_t bytes = 8 << 20;
  };

  explicit GarbageEstimate(Trigger trigger) : trigger_(trigger) {}

  // Nothing is known of what was written in `all` up to `now`.
  void Reset(kv::Span all, kv::Timestamp now);
  void OnApplied(const VersionChanges& changes);
  // What to look through next, if all that waits there is at or below `horizon`: the index that has
  // waited longest. The same again until it is told that the pass has come to its end.
  std::optional<kv::Span> Due(kv::Timestamp horizon) const;
  // A pass over a span that Due() gave has come to its end, and has seen so many keys.
  void OnCollected(const kv::Span& span, kv::Timestamp threshold, int64_t keys);
  // To be collected, now or later, at most.
  int64_t versions() const;
  // The mean size of the values that were written to the index; 0 if none were.
  int64_t AverageBytes(const kv::Key& prefix) const;

 private:
  struct Written {
    int64_t garbage = 0;
    kv::Timestamp newest;
  };
  struct Index {
    Written gathers;
    Written waits;
    int64_t keys = 0;  // as of the last pass
    int64_t values = 0;
    int64_t value_bytes = 0;

    int64_t average_bytes() const { return values == 0 ? 0 : value_bytes / values; }
  };

  bool Enough(const Index& index, const Written& written) const;
  void Advance(Index* index) const;

  const Trigger trigger_;
  std::map<kv::Key, Index> indexes_;  // by prefix
  // All of it may hold garbage from before `unknown_until_`; empty: none does.
  kv::Span unknown_;
  kv::Timestamp unknown_until_;
};

}  // namespace steno::mvcc
