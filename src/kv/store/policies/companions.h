// Companions: for each range that this node leads, the ranges that many of its commits write too.
//
// Unlike partners (write_partners.h) they have no direction, so two nodes could swap their groups.
// A group therefore waits longer before it goes to a node with a higher id. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "kv/api/messages.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {

class Companions {
 public:
  explicit Companions(kv::NodeId self) : self_(self) {}

  // For every commit. `written` is empty if it writes this range alone.
  void Note(kv::RangeId range, std::span<const kv::AnchorRange> written, int64_t now_ns);
  void Forget(kv::RangeId range) { ranges_.erase(range); }
  std::vector<cluster::Partner> Of(kv::RangeId range, int64_t now_ns) const;

 private:
  struct Other {
    kv::AnchorRange at;
    uint32_t commits = 0;
    // The latest commits that came without a pause, and named this leaseholder.
    int64_t run_began_ns = 0;
    int64_t last_ns = 0;
    int64_t run_commits = 0;
  };
  struct Range {
    uint32_t commits = 0;
    std::vector<Other> others;
  };

  static Other& FindOrAdd(kv::RangeId other, Range* range);

  const kv::NodeId self_;
  std::map<kv::RangeId, Range> ranges_;
};

}  // namespace steno::store
