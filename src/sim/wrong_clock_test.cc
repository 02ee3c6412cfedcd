// Once the clocks are correct, every node serves again without a command or a restart.
#include <gtest/gtest.h>

#include <algorithm>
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

  // With the leaseholder down, the next one needs the vote of the node whose clock was wrong.
  void CorrectAndFailOver() {
    cluster_.clock(wrong_).SetSkewUs(0);
    network_.MendAll();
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

class CorrectedClock : public ThreeNodesTest {
 protected:
  CorrectedClock() = default;
  explicit CorrectedClock(const ClusterOptions& options) : ThreeNodesTest(options) {}

  void SetClocks(const std::vector<int>& nodes, int64_t skew_us) {
    for (const int n : nodes) cluster_.clock(n).SetSkewUs(skew_us);
    Wait(15 * kNsPerSecond);
  }

  int64_t LeadUs(int n) { return cluster_.node(n).clock().clock().LeadUs(); }

  // Each node sees the last write, adds a later one, and tells the true time.
  void ExpectAllServe() {
    for (const int n : cluster_.members()) {
      EXPECT_EQ(cluster_.node(n).CheckHealth(), absl::OkStatus());
      const kv::Timestamp now = cluster_.node(n).clock().Now();
      EXPECT_GT(now.Plus(hlc::kMaxOffsetUsDefault), last_write_);
      Write(n);
      const double now_s = std::stod(Sql(n, "SELECT extract(epoch FROM now())"));
      EXPECT_NEAR(now_s, static_cast<double>(cluster_.clock(n).WallUs()) / 1e6, 1);
    }
  }

  void Write(int n) {
    if (writes_ == 0) Sql(n, "CREATE TABLE c AS SELECT 0 AS n");
    EXPECT_EQ(Sql(n, "UPDATE c SET n = n + 1 RETURNING n"), std::to_string(++writes_));
    last_write_ = cluster_.node(n).clock().Latest();
  }

  void RestartAll() {
    cluster_.CrashAll();
    for (const int n : cluster_.members()) cluster_.Restart(n);
    Wait(15 * kNsPerSecond);
  }

  int writes_ = 0;
  kv::Timestamp last_write_;
};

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

TEST_F(CorrectedClock, ServesAfterEachClockWasBrieflyWrong) {
  for (const int64_t skew_us : {kDayUs, -kDayUs}) {
    for (const int n : cluster_.members()) {
      cluster_.clock(n).SetSkewUs(skew_us);
      Wait(1'500 * kNsPerMs);
      cluster_.clock(n).SetSkewUs(0);
      Wait(3 * kNsPerSecond);
      Write(n);
    }
  }
  ExpectAllServe();
  for (const int n : cluster_.members()) EXPECT_EQ(LeadUs(n), 0);
}

TEST_F(CorrectedClock, TakesNoLeadFromANodeThatStartedAhead) {
  cluster_.Crash(2, CrashKind::kProcess);
  cluster_.clock(2).SetSkewUs(kDayUs);
  cluster_.Restart(2);
  Wait(15 * kNsPerSecond);
  SetClocks({2}, 0);
  ExpectAllServe();
  for (const int n : cluster_.members()) EXPECT_EQ(LeadUs(n), 0);
}

TEST_F(CorrectedClock, ServesOnceAllAreAheadAgain) {
  SetClocks({0, 1}, kDayUs);
  Write(0);
  SetClocks({0, 1}, 0);
  SetClocks({0, 1, 2}, kDayUs);
  ExpectAllServe();
  EXPECT_EQ(LeadUs(0), 0);
}

TEST_F(CorrectedClock, ServesAfterMostWereAhead) {
  Write(0);
  SetClocks({0, 1}, kDayUs);
  Write(0);
  SetClocks({0, 1}, 0);
  ExpectAllServe();
  const int64_t lead_us = LeadUs(0);
  EXPECT_NEAR(static_cast<double>(lead_us), static_cast<double>(kDayUs), 20e6);
  RestartAll();
  ExpectAllServe();
  EXPECT_LT(LeadUs(0), lead_us);
}

TEST_F(CorrectedClock, ServesWhileANodeIsDown) {
  SetClocks({0, 1, 2}, kDayUs);
  Write(0);
  cluster_.CrashAll();
  for (const int n : cluster_.members()) cluster_.clock(n).SetSkewUs(0);
  for (const int n : {0, 1}) cluster_.Restart(n);
  Wait(15 * kNsPerSecond);
  Write(0);
  cluster_.Restart(2);
  Wait(8 * kNsPerSecond);
  ExpectAllServe();
}

TEST_F(CorrectedClock, KeepsNoLeadAfterAllWereBehind) {
  Write(0);
  SetClocks({0, 1, 2}, -kDayUs);
  ExpectAllServe();
  RestartAll();
  ExpectAllServe();
  SetClocks({0, 1, 2}, 0);
  ExpectAllServe();
  EXPECT_EQ(LeadUs(0), 0);
}

TEST_F(CorrectedClock, LosesItsLeadWithoutAnOutage) {
  SetClocks({0, 1, 2}, 8'000'000);
  Write(0);
  SetClocks({0, 1, 2}, 0);
  EXPECT_GT(LeadUs(0), 0);
  Wait(std::max<int64_t>(LeadUs(0) * 16'000 - 3 * kNsPerSecond, 0));
  for (int second = 0; second < 6; ++second) {
    ExpectAllServe();
    Wait(kNsPerSecond);
  }
  EXPECT_EQ(LeadUs(0), 0);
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

class SingleNodeClock : public CorrectedClock {
 protected:
  SingleNodeClock()
      : CorrectedClock(ClusterOptions{.nodes = 1, .tuning = {}, .segment_bytes = 1 << 20}) {}
};

TEST_F(SingleNodeClock, TakesALead) {
  SetClocks({0}, kDayUs);
  Write(0);
  SetClocks({0}, 0);
  RestartAll();
  ExpectAllServe();
  // Other nodes would accept its timestamps.
  hlc::HybridClock& clock = cluster_.node(0).clock();
  EXPECT_LT(clock.Now().wall_us(), clock.clock().WallUs() + hlc::kMaxOffsetUsDefault);
}

TEST_F(SingleNodeClock, LetsTimePassWhileItIsBehind) {
  Write(0);
  const auto now_us = [this] { return cluster_.node(0).clock().Now().wall_us(); };
  SetClocks({0}, -kDayUs);
  for (const bool restarts : {false, true}) {
    if (restarts) RestartAll();
    const int64_t before_us = now_us();
    const auto watched = Start(0, "SELECT count(*) FROM steno.watch('/', 1, wait => '3 s')");
    Wait(10 * kNsPerSecond);
    EXPECT_EQ(*watched, "0");
    EXPECT_NEAR(static_cast<double>(now_us() - before_us), 9.4e6, 0.25e6);
    Write(0);
  }
  // The clock was wrong, and its correction leaves nothing behind.
  Wait(120 * kNsPerSecond);
  SetClocks({0}, 0);
  EXPECT_LE(now_us(), cluster_.clock(0).WallUs() + hlc::kMaxOffsetUsDefault);
  ExpectAllServe();
}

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
