#include "kv/store/closed_times.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>

namespace steno::store {
namespace {

class ClosedTimesTest : public testing::Test {
 protected:
  static constexpr kv::NodeId kLeader = kv::NodeId(1);
  static constexpr kv::NodeId kFollower = kv::NodeId(2);
  static constexpr kv::RangeId kRange = kv::RangeId(7);

  ClosedUpdate Next(uint64_t closed) {
    const auto updates = sender_.TakeUpdates({kFollower}, kv::Timestamp(closed));
    return ClosedUpdate::Decode(updates.at(kFollower).Encode()).value();
  }
  uint64_t ClosedAt(uint64_t applied) const { return receiver_.ClosedAt(kRange, applied).raw(); }

  uint64_t applied_ = 0;
  ClosedTimeSender sender_{Rng(1)};
  ClosedTimeReceiver receiver_{[this](kv::RangeId) { return applied_; }};
};

TEST_F(ClosedTimesTest, AnIdleRangeAdvancesWithoutBeingNamed) {
  sender_.Set({kRange, 1, 10}, {kFollower});
  receiver_.Apply(kLeader, Next(100));
  sender_.Set({kRange, 1, 10}, {kFollower});
  const ClosedUpdate idle = Next(200);
  EXPECT_TRUE(idle.changed.empty());
  receiver_.Apply(kLeader, idle);
  EXPECT_EQ(ClosedAt(10), 200U);
  EXPECT_EQ(ClosedAt(9), 0U);
}

TEST_F(ClosedTimesTest, ADeposedLeaderDoesNotDisplaceItsSuccessor) {
  const kv::NodeId successor(3);
  receiver_.Apply(successor, {.stream = 5, .closed = 100, .changed = {{kRange, 2, 11}}});
  sender_.Set({kRange, 1, 10}, {kFollower});
  receiver_.Apply(kLeader, Next(90));
  receiver_.Apply(successor, {.stream = 5, .sequence = 1, .closed = 200});
  EXPECT_EQ(ClosedAt(11), 200U);
}

TEST_F(ClosedTimesTest, NeverClaimsMoreThanWasPromisedAndRecoversFromLosses) {
  Rng rng(2);
  std::map<uint64_t, uint64_t> promised;  // the highest timestamp, by index
  std::deque<ClosedUpdate> in_flight;
  uint64_t index = 1;
  uint64_t closed = 0;
  while (++closed < 2'000) {
    index += rng.Below(2);
    if (rng.Chance(1, 5)) {
      sender_.Remove(kRange);
    } else {
      sender_.Set({kRange, 1, index}, {kFollower});
      promised[index] = closed;
    }
    if (receiver_.NeedsNewStream(kLeader)) sender_.Restart(kFollower);
    in_flight.push_back(Next(closed));
    if (in_flight.size() > 3) in_flight.pop_front();
    receiver_.Apply(kLeader, rng.Chance(4, 5) ? in_flight.back() : in_flight.front());
    applied_ = std::min(index, applied_ + rng.Below(3));
    const auto above = promised.upper_bound(applied_);
    ASSERT_LE(ClosedAt(applied_), above == promised.begin() ? 0 : std::prev(above)->second);
  }
  sender_.Set({kRange, 1, index}, {kFollower});
  receiver_.Apply(kLeader, Next(closed));
  if (receiver_.NeedsNewStream(kLeader)) sender_.Restart(kFollower);
  receiver_.Apply(kLeader, Next(closed));
  EXPECT_EQ(ClosedAt(index), closed);
}

}  // namespace
}  // namespace steno::store
