// LeaseSlack: how long after its TTL the keeper of the lease clock lets a lease live.
//
// A renewal records the time that the clock shows, which lags behind: the renewal may have come at
// any moment until the clock's next step was committed. The keeper knows how long its steps took,
// so it can wait that long, instead of the longest possible time. A slow step may mean that nobody
// could renew, so it extends all leases that exist. Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

namespace steno::coord {

class LeaseSlack {
 public:
  // Covers one step of the clock and its commit, on a healthy cluster.
  static constexpr int64_t kLeastUs = 700'000;
  // Covers any step. It is part of every stored deadline, so all releases must agree on it.
  static constexpr int64_t kMostUs = 3'000'000;

  // Nothing is known about the steps before the clock showed `time_us`.
  void Restart(int64_t time_us) {
    known_from_us_ = time_us;
    delays_.clear();
  }

  // The clock has left `from_us`. Up to `lag_us` of the time before that commit will be counted.
  void NoteStep(int64_t from_us, int64_t lag_us) {
    if (lag_us <= kLeastUs) return;
    delays_.push_back({from_us, lag_us - kLeastUs});
    if (delays_.size() <= kDelaysMax) return;
    known_from_us_ = delays_.front().from_us + 1;
    delays_.pop_front();
  }

  // For a lease that was last renewed while the clock showed `renewed_us`.
  int64_t For(int64_t renewed_us) const {
    if (renewed_us < known_from_us_) return kMostUs;
    int64_t slack_us = kLeastUs;
    for (auto it = delays_.rbegin(); it != delays_.rend() && it->from_us >= renewed_us; ++it) {
      slack_us += it->excess_us;
    }
    return std::min(slack_us, kMostUs);
  }

 private:
  static constexpr size_t kDelaysMax = 64;
  struct Delay {
    int64_t from_us = 0;
    int64_t excess_us = 0;
  };

  int64_t known_from_us_ = 0;
  std::deque<Delay> delays_;
};

}  // namespace steno::coord
