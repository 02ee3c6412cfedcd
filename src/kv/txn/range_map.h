// RangeMap: which range holds a key, as far as this gateway has heard.
//
//   "" ────── m ────── t ──────►        each piece of the keyspace belongs to one range, from its
//    r1, 4    │ r7, 6  │ r3, 5          first key to the next piece; the number is the generation
//
// What it says may be old. Ranges that are asked for others' keys refuse, and say which they know;
// of two that speak of the same key the one of the higher generation is newer, so word that comes
// late changes nothing. At first one range holds everything, as in a new cluster.
//
// Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "kv/api/access.h"
#include "kv/api/types.h"

namespace steno::txn {

struct RangeEntry {
  kv::RangeId range;
  std::vector<kv::NodeId> replicas;  // preferred first
  kv::NodeId leaseholder;            // none: not known
  uint64_t generation = 0;
  std::vector<kv::NodeId> non_voters = {};  // only historical reads go to them
};

class RangeMap {
 public:
  struct Piece {
    kv::RangeId range;
    kv::KeyView start;
    kv::KeyView end;  // empty: there is none behind it
    // Whether all of the span is in it; an empty `to` means the one key `from`.
    bool Holds(kv::KeyView from, kv::KeyView to) const {
      return from >= start && (end.empty() || (from < end && to <= end));
    }
  };

  explicit RangeMap(RangeEntry all);

  // Whether one range holds everything.
  bool has_one() const { return pieces_.size() == 1; }
  // Valid until the next change.
  Piece Find(kv::KeyView key) const;
  // The piece of the last key below `end`. REQUIRES: `end` is not empty.
  Piece FindBefore(kv::KeyView end) const;

  // The same as far as these keys go, by key; an empty end means the one key. It says of ranges
  // which they are, not where.
  using Visit = absl::FunctionRef<void(kv::KeyView start, kv::KeyView end)>;
  RangeMap Around(absl::FunctionRef<void(Visit)> visit_keys) const;

  // Whether it told anything new.
  bool Learn(const kv::RangeInfo& info);
  RangeEntry* Entry(kv::RangeId range);  // null: not heard of
  // "r1 [, m) g4; r7 [m, ) g6"
  std::string ToString() const;

 private:
  struct Owner {
    kv::RangeId range;
    uint64_t generation = 0;
    friend bool operator==(const Owner&, const Owner&) = default;
  };
  using Pieces = absl::btree_map<kv::Key, Owner>;

  Piece At(Pieces::const_iterator it) const;
  RangeMap() = default;
  // Makes a piece begin there.
  void Cut(const kv::Key& key);

  Pieces pieces_;  // by first key; the first is the empty one
  absl::flat_hash_map<kv::RangeId, RangeEntry> entries_;
};

}  // namespace steno::txn
