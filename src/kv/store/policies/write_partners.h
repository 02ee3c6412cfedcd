// WritePartners: for each range that this node leads, the range that it is mostly written with.
//
// A commit across ranges has its record in the range of its lowest key, the anchor. If one anchor
// dominates a range's writes, both are best led by the same node: their proposals then share the
// frames and the fsyncs, and clients of that node reach both locally. A partner has lower keys, so
// partners form no cycle. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "kv/api/messages.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {

class WritePartners {
 public:
  // For every commit. `anchor` is empty if it writes this range alone.
  void Note(kv::RangeId range, const kv::AnchorRange& anchor, int64_t now_ns);
  void Forget(kv::RangeId range) { votes_.erase(range); }
  std::optional<cluster::Partner> Of(kv::RangeId range, int64_t now_ns) const;

 private:
  // A weighted majority vote, which needs no history.
  struct Vote {
    kv::AnchorRange candidate;
    int score = 0;
    int64_t last_ns = 0;
  };

  std::map<kv::RangeId, Vote> votes_;
};

}  // namespace steno::store
