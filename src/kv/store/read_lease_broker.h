// ReadLeaseBroker: asks for read leases (kv/range/leases/read_leases.h) on the ranges that this
// node's gateway reads often, and carries their messages. It renews standing leases in the
// background, whether or not they are read.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/local_reads.h"
#include "kv/store/raft/quiescer.h"
#include "kv/store/store_parts.h"

namespace steno::store {

// Returns the ranges whose standing leases are renewed: all that were read in the last minute, and
// a bounded number of the others. `read_ns`: when each range was last read.
std::vector<kv::RangeId> ChooseRenewals(std::vector<std::pair<int64_t, kv::RangeId>> read_ns,
                                        int64_t now_ns);

class ReadLeaseBroker {
 public:
  ReadLeaseBroker(const StoreParts& parts, Quiescer* quiescer)
      : parts_(parts), quiescer_(quiescer) {}

  // See kv::LocalReads::Borrows. Thread-safe, and does not wait for the strand.
  kv::Borrowed NoteRead(kv::RangeId range, kv::KeyView key, bool is_first);

  // Exclusive work. Call Review for each replica some time after its descriptor has changed.
  void Review(range::Replica* replica);
  void Tick();

  // Thread-safe.
  void OnMessage(kv::NodeId from, std::string_view bytes);
  void Send(kv::NodeId to, const range::ReadLeaseMessage& message) const;

 private:
  struct Rate {
    void Count(int64_t now_ns, int64_t reads_min);
    int64_t window_ns = 0;  // when `reads` began to count
    int64_t reads = 0;
    int64_t wanted_until_ns = 0;
  };
  struct Demand {
    Rate rate;
    std::map<kv::Key, Rate, std::less<>> indexes;  // by prefix
    std::vector<kv::Key> borrowed_indexes;         // empty: the lease is for the whole range
    int64_t next_ask_ns = 0;
    int64_t pause_ns = 0;  // after the last ask; doubles until one is granted
    int64_t borrowed_until_ns = 0;
  };
  // On the range's shard.
  void Ask(kv::RangeId range, std::vector<kv::Key> indexes);
  void Deliver(kv::NodeId from, const range::ReadLeaseMessage& message);

  const StoreParts& parts_;
  Quiescer* const quiescer_;
  // The ranges with standing leases, and when this node's gateway last read each.
  std::map<kv::RangeId, int64_t> standing_;
  int64_t next_renewal_ns_ = 0;
  absl::Mutex mu_;
  absl::flat_hash_map<kv::RangeId, Demand> demands_ ABSL_GUARDED_BY(mu_);
  int64_t pruned_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno::store
