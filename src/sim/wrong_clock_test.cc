// A clock that is wrong while its node hears no peer does not stop the other nodes later.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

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

constexpr int64_t kDayUs = 86'400'000'000;

using CorrectedClock = ThreeNodesTest;

TEST_F(CorrectedClock, LeadsAgainAfterARestart) {
  Sql(0, "CREATE TABLE t AS SELECT 7");
  for (const int n : {1, 2}) {
    cluster_.clock(n).SetSkewUs(kDayUs);
    Wait(3 * kNsPerSecond);
    cluster_.Crash(n, CrashKind::kProcess);
    cluster_.Restart(n);
    Wait(3 * kNsPerSecond);
    cluster_.clock(n).SetSkewUs(0);
    cluster_.Crash(n, CrashKind::kProcess);
    cluster_.Restart(n);
    Wait(5 * kNsPerSecond);
    EXPECT_TRUE(cluster_.node(n).CheckClockBound().ok());
  }
  cluster_.Crash(0, CrashKind::kProcess);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Sql(1, "TABLE t"), "7");
}

TEST_F(CorrectedClock, IsReportedIfAllNodesHadTrustedIt) {
  for (const int n : cluster_.members()) cluster_.clock(n).SetSkewUs(kDayUs);
  Wait(10 * kNsPerSecond);
  cluster_.CrashAll();
  for (const int n : cluster_.members()) {
    cluster_.clock(n).SetSkewUs(0);
    cluster_.Restart(n);
  }
  Wait(5 * kNsPerSecond);
  EXPECT_FALSE(cluster_.node(0).CheckRecovered().ok());
  const std::string reason(cluster_.node(0).CheckHealth().message());
  EXPECT_NE(reason.find("behind the time"), std::string::npos) << reason;
}

TEST_F(CorrectedClock, ServesOnceAllAreAheadAgain) {
  Sql(0, "CREATE TABLE t AS SELECT 7 AS n");
  const auto set_clocks = [this](const std::vector<int>& nodes, int64_t skew_us) {
    for (const int n : nodes) cluster_.clock(n).SetSkewUs(skew_us);
    Wait(15 * kNsPerSecond);
  };
  set_clocks({0, 1}, kDayUs);
  EXPECT_EQ(Sql(0, "UPDATE t SET n = n + 1"), "UPDATE 1");
  set_clocks({0, 1}, 0);
  for (const int n : cluster_.members()) {
    const std::string reason(cluster_.node(n).CheckHealth().message());
    EXPECT_NE(reason.find("clock"), std::string::npos) << reason;
  }
  set_clocks({0, 1, 2}, kDayUs);
  EXPECT_EQ(Sql(2, "UPDATE t SET n = n + 1 RETURNING n"), "9");
}

TEST_F(CorrectedClock, MakesTheOthersReadyAgain) {
  cluster_.clock(2).SetSkewUs(-kDayUs);
  Wait(5 * kNsPerSecond);
  EXPECT_TRUE(cluster_.node(0).CheckHealth().ok());
  EXPECT_FALSE(cluster_.node(0).CheckPeerClocks().ok());
  cluster_.clock(2).SetSkewUs(0);
  Wait(5 * kNsPerSecond);
  EXPECT_TRUE(cluster_.node(0).CheckPeerClocks().ok());
}

class SingleNodeClock : public ThreeNodesTest {
 protected:
  SingleNodeClock() : ThreeNodesTest({.nodes = 1, .tuning = {}, .segment_bytes = 1 << 20}) {}
};

TEST_F(SingleNodeClock, GoesOnAfterItWasAhead) {
  Sql(0, "CREATE TABLE t AS SELECT 7 AS n");
  cluster_.clock(0).SetSkewUs(kDayUs);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Sql(0, "UPDATE t SET n = n + 1"), "UPDATE 1");
  cluster_.clock(0).SetSkewUs(0);
  Wait(5 * kNsPerSecond);
  const std::string before = Sql(0, "SELECT now()");
  Wait(3 * kNsPerSecond);
  EXPECT_EQ(Sql(0, "SELECT (now() - '" + before + "'::timestamptz > '2 s')::text"), "true");
  cluster_.Crash(0, CrashKind::kPowerCut);
  cluster_.Restart(0);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Sql(0, "UPDATE t SET n = n + 1 RETURNING n"), "9");
}

}  // namespace
}  // namespace steno::sim
