// CommitFloor: the lowest timestamp at which a transaction of this gateway may commit writes.
//
// Any timestamp from the read timestamp on is serializable, and the read timestamp itself needs no
// validation. But backups and historical reads take a timestamp for a time of day. So a transaction
// commits at the present instead of its read timestamp:
//
//   - if it began long before its COMMIT. A restore to a time in between would contain it.
//   - if this gateway has got ids or sequence values since it began. Their counter commits in a
//     transaction of its own, and a snapshot must not have a row without the counter that numbered
//     it. The floor is the gateway's, because one session can pass a number to another.
//
// Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "kv/api/distance.h"
#include "kv/api/types.h"

namespace steno::txn {

class CommitFloor {
 public:
  // How long before its COMMIT a transaction may be ordered, if the nodes are near each other.
  static constexpr int64_t kBackdatingUsMax = 50'000;

  // See kv::Db::RaiseCommitFloor.
  void Raise(kv::Timestamp ts) {
    uint64_t floor = counters_.load();
    while (floor < ts.raw() && !counters_.compare_exchange_weak(floor, ts.raw())) {
    }
  }

  // Returns `read_ts` if the transaction may commit there, and otherwise the present.
  kv::Timestamp For(kv::Timestamp read_ts, kv::Timestamp now, int64_t round_trip_us) const {
    const kv::Timestamp counters(counters_.load());
    const bool is_recent =
        now.wall_us() - read_ts.wall_us() <= kv::AtDistance(kBackdatingUsMax, round_trip_us);
    return is_recent && counters <= read_ts ? read_ts : std::max({read_ts, now, counters});
  }

 private:
  std::atomic<uint64_t> counters_ = 0;
};

}  // namespace steno::txn
