// Gateways: whose clients ask for most of a range that this node leads. To send a request to
// another node takes more than to answer a read, and a round trip more until a commit is
// acknowledged; so what the clients of one node alone use had better be led there.
//
// It knows a part of all requests (SplitQueue::IsSampled), of the last ten to twenty seconds; where
// these have all but ceased, of those before, for five minutes. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "kv/api/types.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {

class Gateways {
 public:
  // `from`: the client's node.
  void Note(kv::RangeId range, kv::NodeId from, bool writes);
  // About once a second, for a range that this node leads.
  void Tick(kv::RangeId range, int64_t now_ns);
  // Another node leads it.
  void Forget(kv::RangeId range) { ranges_.erase(range); }

  // Who sends nearly all that is asked, if there are `least` requests from there.
  std::optional<cluster::Gateway> Main(kv::RangeId range, uint32_t least) const;

 private:
  struct Counts {
    uint32_t all = 0;
    uint32_t writes = 0;
    std::map<kv::NodeId, uint32_t> from;
  };
  struct Range {
    int64_t began_ns = 0;  // `now` counts from then on
    Counts now;
    Counts before;
  };

  std::map<kv::RangeId, Range> ranges_;
};

}  // namespace steno::store
