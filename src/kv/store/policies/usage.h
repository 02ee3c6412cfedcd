// Usage: how the ranges that this node leads were used in the last minutes, by gateway.
//
// Gateways (gateways.h) answers within seconds, but from samples, so only for busy ranges. This
// counts every commit, and estimates the reads of ranges that are written. Thread-safe.
#pragma once

#include <cstdint>
#include <map>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/types.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {

class Usage {
 public:
  void NoteCommit(kv::RangeId range, kv::NodeId gateway, int64_t now_ns);
  void NoteReads(kv::RangeId range, kv::NodeId gateway, uint64_t count);
  // This node's gateway sends a commit, to whichever node. If the lease comes here, that keeps
  // it until there are new counts.
  void NoteSent(kv::RangeId range, int64_t now_ns);
  // Another node leads it.
  void Forget(kv::RangeId range);
  // Forgets the uses that have ceased. About once a second.
  void Expire(int64_t now_ns);
  cluster::Use Of(kv::RangeId range) const;

 private:
  struct Commits {
    uint64_t count = 0;
    int64_t first_ns = 0;
    int64_t last_ns = 0;

    void Add(int64_t now_ns);
  };
  struct Led {
    Commits commits;
    std::map<kv::NodeId, uint64_t> requests;
    int64_t halved_ns = 0;
  };

  mutable absl::Mutex mu_;
  std::map<kv::RangeId, Led> led_ ABSL_GUARDED_BY(mu_);
  std::map<kv::RangeId, Commits> sent_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::store
