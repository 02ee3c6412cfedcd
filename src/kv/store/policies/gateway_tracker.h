// GatewayTracker: which nodes' clients use the ranges that this node leads.
//
// Sending a request to another node costs more than answering a read, and adds a round trip to a
// commit. So a range that the clients of one node use is best led there.
//
// For a busy range, sampled requests show that within seconds. They are those of the last ten to
// twenty seconds or, during a pause of up to five minutes, those before it. A quiet range has too
// few samples, so every commit is counted too, until it has had none for five minutes.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "kv/api/types.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {

class GatewayTracker {
 public:
  // One in `sampled_of` requests is a sample.
  explicit GatewayTracker(uint64_t sampled_of) : sampled_of_(sampled_of) {}

  void NoteSample(kv::RangeId range, kv::NodeId gateway, bool writes);
  void NoteCommit(kv::RangeId range, kv::NodeId gateway, int64_t now_ns);
  // This node's gateway sends a commit, to whichever node. If the lease comes here, that keeps
  // it until there are new counts. It changes only what Expire and UseOf read.
  void NoteSent(kv::RangeId range, int64_t now_ns) { sent_[range].Add(now_ns); }
  // About once a second, for a range that this node leads.
  void Tick(kv::RangeId range, int64_t now_ns);
  // Another node leads it.
  void Forget(kv::RangeId range) { led_.erase(range); }
  // Forgets the uses that have ceased. About once a second.
  void Expire(int64_t now_ns);

  // The gateway of nearly all samples, if at least `least` are from there.
  std::optional<cluster::Gateway> MainGateway(kv::RangeId range, uint32_t least) const;
  cluster::Use UseOf(kv::RangeId range) const;

 private:
  struct Samples {
    uint32_t all = 0;
    uint32_t writes = 0;
    std::map<kv::NodeId, uint32_t> from;
  };
  struct Commits {
    uint64_t count = 0;
    int64_t first_ns = 0;
    int64_t last_ns = 0;

    void Add(int64_t now_ns);
  };
  struct Led {
    int64_t window_began_ns = 0;
    Samples window;
    Samples window_before;
    Commits commits;
    // The commits, and an estimate of the reads since the first one.
    std::map<kv::NodeId, uint64_t> requests;
    int64_t halved_ns = 0;
  };

  const uint64_t sampled_of_;
  std::map<kv::RangeId, Led> led_;
  std::map<kv::RangeId, Commits> sent_;
};

}  // namespace steno::store
