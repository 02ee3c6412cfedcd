// ElectionTimer: after how many silent ticks a replica campaigns, and who should win.
// Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "kv/raft/config.h"

namespace steno::raft {

// For a group whose voters are far apart. Safety does not depend on these rules, and replicas may
// disagree about them.
struct ElectionRules {
  // These campaign early in the spread of timeouts and the others late, so the longest timeout
  // stays the same. A leader that is removed tries them first.
  std::vector<ReplicaId> preferred = {};
  // If two pre-candidates hear of each other, one withdraws. Otherwise both become candidates if
  // they begin within half a round trip, and may split the votes.
  bool breaks_ties = false;

  bool Prefers(ReplicaId id) const { return std::ranges::count(preferred, id) > 0; }
  // Which of two pre-candidates with the same log goes on.
  bool GoesFirst(ReplicaId a, ReplicaId b) const {
    return Prefers(a) == Prefers(b) ? a < b : Prefers(a);
  }
};

class ElectionTimer {
 public:
  void Draw(const Config& config, Rng* rng) {
    random_ticks_ =
        static_cast<int>(rng->Below(static_cast<uint64_t>(config.election_spread_ticks)));
    ticks_ = config.election_ticks + random_ticks_;
  }
  // These three last until the next Draw. Pin is for tests of timing.
  void Add(int ticks) { ticks_ += ticks; }
  void Multiply(int factor) { ticks_ *= factor; }
  void Pin(int ticks) { ticks_ = ticks; }

  int TimeoutTicks(const Config& config) const {
    if (rules_.preferred.empty()) return ticks_;
    // Not the first tick, at which the others may still be bound by their promise to the leader.
    const int placed = rules_.Prefers(config.id)
                           ? 1 + random_ticks_ / 4
                           : (config.election_spread_ticks + random_ticks_) / 2;
    return ticks_ - random_ticks_ + placed;
  }

  const ElectionRules& rules() const { return rules_; }
  void set_rules(ElectionRules rules) { rules_ = std::move(rules); }

 private:
  int ticks_ = 0;
  int random_ticks_ = 0;  // the random part of that
  ElectionRules rules_;
};

}  // namespace steno::raft
