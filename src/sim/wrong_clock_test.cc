// A clock that is wrong while its node hears no peer does not stop the other nodes later.
#include <gtest/gtest.h>

#include <cstdint>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class WrongClock : public ThreeNodesTest {
 protected:
  static constexpr int64_t kHourUs = 3'600'000'000;

  WrongClock() {
    Sql(0, "CREATE TABLE t AS SELECT 7");
    wrong_ = Follower();
    for (int n = 0; n < cluster_.size(); ++n) {
      network_.Cut(SimCluster::id(n), SimCluster::id(wrong_));
      network_.Cut(SimCluster::id(wrong_), SimCluster::id(n));
    }
    Wait(kNsPerSecond);
  }

  void Restart(int n) {
    cluster_.Crash(n, CrashKind::kProcess);
    cluster_.Restart(n);
  }

  // With the leaseholder down, the next one needs the vote of the node whose clock was wrong.
  void CorrectAndFailOver() {
    cluster_.clock(wrong_).SetSkewUs(0);
    network_.MendAll();
    Restart(wrong_);
    Wait(5 * kNsPerSecond);
    const int leaseholder = Leaseholder();
    cluster_.Crash(leaseholder, CrashKind::kProcess);
    Wait(5 * kNsPerSecond);
    cluster_.Restart(leaseholder);
    Wait(5 * kNsPerSecond);
    EXPECT_EQ(Sql(leaseholder, "TABLE t"), "7");
  }

  int wrong_ = 0;
};

TEST_F(WrongClock, ThatJumpsDoesNotDelayAFailover) {
  cluster_.clock(wrong_).SetSkewUs(kHourUs);
  Wait(5 * kNsPerSecond);
  CorrectAndFailOver();
}

TEST_F(WrongClock, AtTheStartDoesNotDelayAFailover) {
  cluster_.Crash(wrong_, CrashKind::kProcess);
  cluster_.clock(wrong_).SetSkewUs(kHourUs);
  cluster_.Restart(wrong_);
  Wait(15 * kNsPerSecond);
  CorrectAndFailOver();
}

}  // namespace
}  // namespace steno::sim
