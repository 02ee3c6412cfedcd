// ReadLeaseBroker: asks for read leases (kv/range/read_leases.h) on the ranges that this node's
// gateway reads often, and carries their messages.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/store/quiescer.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class ReadLeaseBroker {
 public:
  ReadLeaseBroker(const StoreParts& parts, Quiescer* quiescer)
      : parts_(parts), quiescer_(quiescer) {}

  // Counts a read of a range that another node leads. Returns whether the replica here is likely
  // to serve it. Thread-safe, and does not wait for the strand.
  bool NoteRead(kv::RangeId range);

  // Thread-safe.
  void OnMessage(kv::NodeId from, std::string_view bytes);
  void Send(kv::NodeId to, const range::ReadLeaseMessage& message) const;

 private:
  struct Demand {
    int64_t window_ns = 0;  // when `reads` began to count
    int64_t reads = 0;
    int64_t wanted_until_ns = 0;
    int64_t next_ask_ns = 0;
    int64_t pause_ns = 0;  // after the last ask; doubles until one is granted
    int64_t borrowed_until_ns = 0;
  };
  // On the range's shard.
  void Ask(kv::RangeId range);
  void Deliver(kv::NodeId from, const range::ReadLeaseMessage& message);

  const StoreParts& parts_;
  Quiescer* const quiescer_;
  absl::Mutex mu_;
  absl::flat_hash_map<kv::RangeId, Demand> demands_ ABSL_GUARDED_BY(mu_);
  int64_t pruned_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno::store
