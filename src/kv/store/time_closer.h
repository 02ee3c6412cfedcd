// TimeCloser: advances the store's closed timestamp, and tracks those of its followers' leaders.
//
// A leaseholder promises that its range accepts no more writes at or below the closed timestamp C.
// A replica that has applied the log up to the index that came with the promise serves historical
// reads up to C by itself (kv/range/leases/follower_reads.h). The promise holds because:
//
//   - A write that starts after C was chosen takes C as the low-water mark of the timestamp cache.
//   - A range with a write that started earlier, and is not in the log yet, is left out.
//   - C is at most the range's lease_until, and every later leaseholder writes above that.
//
// Closing pushes transactions that are older than C, which then fail if what they read has changed.
// So C stays below the oldest open transaction of any node, unless some node has stale readers.
//
// Shards may call the const methods. All else is exclusive work, unless noted otherwise.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>

#include "kv/store/closed_times.h"
#include "kv/store/raft/quiescer.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class TimeCloser {
 public:
  TimeCloser(const StoreParts& parts, Quiescer* quiescer, Rng rng);

  void Tick();
  void OnUpdate(kv::NodeId from, std::string_view bytes);

  kv::Timestamp closed() const { return closed_; }
  // See range::ReplicaHost::ClosedTimeAt.
  kv::Timestamp ClosedAt(kv::RangeId range, uint64_t applied) const {
    return receiver_.ClosedAt(range, applied);
  }
  void CountFollowerRead() { ++follower_reads_; }

  // --- Thread-safe ---
  uint64_t follower_reads() const { return follower_reads_; }
  // How far closed() is behind the clock; 0 until a time has been closed.
  int64_t ClosedAgeUs() const;
  // See kv::Db::StaleReadTime.
  kv::Timestamp StaleReadTime(int64_t max_staleness_us);

 private:
  // What a node has said of its transactions.
  struct Gateway {
    int64_t heard_ns = 0;
    bool has_stale_readers = false;
    kv::Timestamp reads_from;
  };

  int64_t LagUs() const;
  int64_t IntervalUs() const;
  kv::Timestamp NextClosedTime(int64_t now_ns);
  // Returns true if the range has to be checked again even if it stays quiescent.
  bool Announce(kv::RangeId range);
  void SendUpdates();

  const StoreParts& parts_;
  Quiescer* const quiescer_;
  ClosedTimeSender sender_;
  ClosedTimeReceiver receiver_;
  kv::Timestamp closed_;
  int64_t next_ns_ = 0;
  std::map<kv::NodeId, Gateway> gateways_;  // this node too
  std::set<kv::RangeId> to_check_;
  std::atomic<uint64_t> everywhere_ = UINT64_MAX;  // raw
  std::atomic<int64_t> closed_wall_us_ = 0;
  std::atomic<uint64_t> follower_reads_ = 0;
  std::atomic<bool> has_seen_goal_ = false;  // in the descriptor of a replica
  std::atomic<int64_t> stale_readers_until_ns_ = INT64_MIN;
};

}  // namespace steno::store
