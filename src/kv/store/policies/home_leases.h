// HomeLeases: decides when a lease that is outside its range's home returns there.
//
// A transfer drops row locks, and a node that has just failed may fail again. So a voter that was
// down or behind must first be current for a while. But if the home or its voters have changed
// since the lease was last there, a statement may be waiting, and the lease goes at once.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kv/range/leases/lease_targets.h"

namespace steno::store {

class HomeLeases {
 public:
  // See Tuning::home_stable_ns.
  explicit HomeLeases(int64_t stable_ns) : stable_ns_(stable_ns) {}

  // Returns the nodes to which the lease should go now. Call it about once a second for every
  // replica that has a home, also for followers, which may lead later.
  std::vector<kv::NodeId> Observe(const range::RangeView& view, int64_t now_ns,
                                  range::LeaseNodeLookup node_of);
  void NoteTransfer(kv::RangeId range, int64_t now_ns) { ranges_[range].transferred_ns = now_ns; }
  // The replica is gone, or has no home.
  void Forget(kv::RangeId range) { ranges_.erase(range); }

 private:
  struct Range {
    std::string home;
    std::vector<raft::ReplicaId> voters;
    // The lease has not been at home since these have changed.
    bool is_awaited = false;
    // In which this replica leads outside the home, and since when.
    uint64_t term = 0;
    int64_t led_since_ns = 0;
    std::optional<int64_t> transferred_ns;
    // When each voter at home was last unable to take the lease.
    std::map<kv::NodeId, int64_t> unfit_ns;
  };

  static void NotePlacement(const range::RangeDescriptor& descriptor,
                            range::LeaseNodeLookup node_of, Range* known);

  const int64_t stable_ns_;
  std::map<kv::RangeId, Range> ranges_;
};

}  // namespace steno::store
