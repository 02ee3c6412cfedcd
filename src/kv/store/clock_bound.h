// ClockBound: hybrid time does not repeat over restarts, whatever the wall clock does meanwhile.
//
// The bound is a time above everything that this node's clock has given out or taken in. It is kept
// ahead of the clock in the Raft log, under the pseudo range 0: early with writes that are synced
// anyway, and with one of its own only where there are none. It is the further ahead the longer the
// disk takes, or the clock would be past it by the time that it is there. After a restart the
// store serves nothing until its clock is past the bound of its previous life.
//
// The bound does not follow a clock that cannot be trusted. The store serves nothing then, so there
// is nothing to protect, and a restart with a corrected clock need not wait.
//
// The same record holds the highest lease_until of quiescent ranges (quiescer.h).
// Thread-compatible; shards only call the const methods.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

#include "absl/status/status.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/storage/raft_log.h"
#include "kv/store/log_pipeline.h"

namespace steno::store {

class ClockBound {
 public:
  static constexpr int64_t kAheadUs = 1'500'000;
  static constexpr int64_t kAheadUsMax = 10'000'000;
  static constexpr int64_t kLeftUsMin = 700'000;
  // What a raise must bring to go with another write.
  static constexpr int64_t kGainUsMin = 250'000;

  ClockBound(hlc::HybridClock* clock, const storage::RaftLog* log,
             std::function<bool()> is_clock_trusted);

  // OK if the clock may be used, else Unavailable. The clock is not taken forward to the old bound,
  // which lies ahead of every clock: timestamps there would be above readers' uncertainty
  // intervals.
  absl::Status Check() const;
  // How far the clock is behind the bound of the previous life; 0 if it is not. Thread-safe.
  int64_t BehindUs() const;
  // The bound of the previous life; empty in a new store.
  hlc::Timestamp previous() const { return previous_; }
  // The highest time that a trusted clock has reached or leased, by this record and by NoteReached.
  // Thread-safe.
  int64_t ReachedUs() const { return reached_us_.load(std::memory_order_relaxed); }
  void NoteReached(hlc::Timestamp time);
  // Whether no correct clock can have reached or leased `reached_us` when it shows `wall_us`.
  // Thread-safe.
  bool IsFarAhead(int64_t reached_us, int64_t wall_us) const;
  // Raises the bound in the gathering batch where it is due, or where that is worth it and the
  // batch `syncs_anyway`.
  void Maintain(LogPipeline* pipeline, bool syncs_anyway = false);
  // How long the last bound took to become durable, or the next has taken so far if that is longer.
  int64_t WriteLatencyNs() const;

  // Raises the recorded lease_until to at least `lease_until`, in the gathering batch.
  void CoverLease(uint64_t lease_until, LogPipeline* pipeline);
  uint64_t durable_lease() const { return durable_lease_; }
  // The one that an earlier process has left.
  uint64_t previous_lease() const { return previous_lease_; }

 private:
  void Write(LogPipeline* pipeline);
  int64_t AheadUs() const;

  hlc::HybridClock* const clock_;
  const std::function<bool()> is_clock_trusted_;
  hlc::Timestamp previous_;  // constant after construction
  bool has_passed_previous_ = false;
  hlc::Timestamp written_;
  hlc::Timestamp durable_;
  // How long it took until the last bound was durable, and since when the next is on its way.
  int64_t took_ns_ = 0;
  int64_t under_way_since_ns_ = 0;
  uint64_t previous_lease_ = 0;
  uint64_t written_lease_ = 0;
  uint64_t durable_lease_ = 0;
  std::atomic<int64_t> reached_us_ = 0;
};

}  // namespace steno::store
