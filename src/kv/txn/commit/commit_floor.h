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
#include <functional>
#include <utility>

#include "kv/api/distance.h"
#include "kv/api/types.h"
#include "kv/hlc/hybrid_clock.h"

namespace steno::txn {

class CommitFloor {
 public:
  // How long before its COMMIT a transaction may be ordered, if the nodes are near each other.
  static constexpr int64_t kBackdatingUsMax = 50'000;

  // `clock` outlives it. `round_trip_us` returns the round trip to the farthest node.
  CommitFloor(hlc::HybridClock* clock, std::function<int64_t()> round_trip_us)
      : clock_(clock), round_trip_us_(std::move(round_trip_us)) {}

  // See kv::Db::RaiseCommitFloor.
  void Raise(kv::Timestamp ts) {
    // Later transactions then read above the floor. If the clock refuses, the floor still holds.
    clock_->Update(ts).IgnoreError();
    uint64_t floor = counters_.load();
    while (floor < ts.raw() && !counters_.compare_exchange_weak(floor, ts.raw())) {
    }
  }

  // Returns the present, but no less than the floor.
  kv::Timestamp Present() const { return std::max(clock_->Now(), kv::Timestamp(counters_.load())); }

  // Returns `read_ts` if a transaction may commit there now, and otherwise the present.
  kv::Timestamp For(kv::Timestamp read_ts) const {
    const int64_t age_us = clock_->Now().wall_us() - read_ts.wall_us();
    // Few transactions need the second test, which takes a lock.
    const bool is_recent =
        age_us <= kBackdatingUsMax || age_us <= kv::AtDistance(kBackdatingUsMax, round_trip_us_());
    return is_recent && counters_.load() <= read_ts.raw() ? read_ts : std::max(read_ts, Present());
  }

 private:
  hlc::HybridClock* const clock_;
  const std::function<int64_t()> round_trip_us_;
  std::atomic<uint64_t> counters_ = 0;
};

}  // namespace steno::txn
