// BlackHoleDetector: tells a path that drops only large packets, as with a wrong MTU, from one that
// is down. On the former, a new connection succeeds while an old one keeps retransmitting. Pure.
#pragma once

#include <cstdint>
#include <utility>

namespace steno::link {

class BlackHoleDetector {
 public:
  // Longer than a round trip, so that an acknowledgement arrives by the next poll.
  static constexpr int64_t kPollMs = 500;

  enum class Action : uint8_t { kNone, kProbe, kUseSmallPackets };

  // `retries` is the connection's Socket::UnansweredRetries().
  Action Poll(int retries) {
    const int before = std::exchange(retries_, retries);
    if (retries < before) retries_at_probe_ = 0;
    if (retries < kRetriesMin) return Action::kNone;
    if (retries_at_probe_ == 0) return Action::kProbe;
    // Only a retry after the probe counts, because a partition may just have ended.
    return before > retries_at_probe_ ? Action::kUseSmallPackets : Action::kNone;
  }
  // A new connection to the same address has succeeded.
  void OnProbeAnswered(int retries) { retries_ = retries_at_probe_ = retries; }

 private:
  static constexpr int kRetriesMin = 2;

  int retries_ = 0;
  int retries_at_probe_ = 0;  // 0: no probe was answered during these retries
};

}  // namespace steno::link
