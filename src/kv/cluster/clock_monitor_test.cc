#include "kv/cluster/clock_monitor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.h"

namespace steno::cluster {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr int64_t kOffsetUs = 500'000;

// A node whose monotonic and wall clocks are moved apart by the tests.
struct Clocks {
  int64_t wall_us = 1'000'000'000;
  int64_t ns = kSecondNs;
  void Pass(int64_t d_ns) {
    ns += d_ns;
    wall_us += d_ns / 1000;
  }
  bool Check(ClockMonitor* monitor) const {
    return monitor->Check(wall_us, ns, kv::Timestamp::FromWall(hybrid_us)).ok();
  }
  std::string Why(ClockMonitor* monitor) const {
    return std::string(monitor->Check(wall_us, ns, kv::Timestamp::FromWall(hybrid_us)).message());
  }
  int64_t hybrid_us = 0;
};

TEST(ClockMonitor, OffFromOneOfTwoPeersIsThePeersFault) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  monitor.Observe(kv::NodeId(2), 900'000, 1000, clocks.ns);
  monitor.Observe(kv::NodeId(3), 1'000, 1000, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor)) << clocks.Why(&monitor);
}

class OffsetBound : public testing::Test {
 protected:
  OffsetBound() { monitor_.SetHasReplica(true); }
  // The peer's clock is `ahead_ms` ahead, and the whole round trip is on the way back.
  void Pong(uint32_t peer, int64_t ahead_ms, int64_t rtt_ms) {
    monitor_.Observe(kv::NodeId(peer), (ahead_ms - rtt_ms / 2) * 1000, rtt_ms * 1000, clocks_.ns);
  }

  int64_t bound_ms_ = kOffsetUs / 1000;
  Clocks clocks_;
  ClockMonitor monitor_{kOffsetUs, [this](int64_t us) { bound_ms_ = us / 1000; }};
};

TEST_F(OffsetBound, CoversWhatSlowPingsDoNotRuleOut) {
  Pong(2, 900, 800);
  Pong(3, 900, 800);
  EXPECT_TRUE(clocks_.Check(&monitor_));
  EXPECT_EQ(bound_ms_, 900 + 250);
  Pong(2, 0, 2);
  EXPECT_EQ(bound_ms_, 500) << "this node and node 2 are a majority";
}

TEST_F(OffsetBound, CoversALeaderBehindASlowLink) {
  Pong(2, 0, 2);
  Pong(3, 600, 400);
  EXPECT_EQ(bound_ms_, 500);
  monitor_.SetLeads(kv::NodeId(3), true);
  Pong(3, 600, 400);
  EXPECT_EQ(bound_ms_, 600);
  Pong(3, 3'600'000, 400);
  EXPECT_EQ(bound_ms_, 500) << "its answers are refused";
}

TEST_F(OffsetBound, NarrowsAtANodeThatServesAlone) {
  Pong(2, 900, 800);
  EXPECT_TRUE(clocks_.Check(&monitor_));
  clocks_.Pass(2 * ClockMonitor::kSampleLifeNs);
  EXPECT_TRUE(clocks_.Check(&monitor_));
  EXPECT_EQ(bound_ms_, 500);
  Pong(2, 900, 800);
  EXPECT_TRUE(clocks_.Check(&monitor_));
  EXPECT_EQ(bound_ms_, 900 + 250);
  EXPECT_EQ(monitor_.distrusted_until().Next().wall_us(), clocks_.wall_us);
}

TEST(ClockMonitor, AJumpNeedsAMajorityOfThePeersThatAnsweredBefore) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  for (const uint32_t node : {2U, 3U, 4U, 5U}) monitor.Observe(kv::NodeId(node), 0, 0, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor));
  clocks.wall_us += 60'000'000;
  for (const uint32_t node : {2U, 3U}) {
    EXPECT_FALSE(clocks.Check(&monitor));
    monitor.Observe(kv::NodeId(node), 0, 0, clocks.ns);
  }
  EXPECT_TRUE(clocks.Check(&monitor));
}

TEST(ClockMonitor, NodesWithoutDataOnlyBreakATie) {
  ClockMonitor monitor(kOffsetUs);
  monitor.SetHasReplica(true);
  const Clocks clocks;
  const auto observe_empty_nodes = [&](int64_t offset_us) {
    for (const uint32_t node : {4U, 5U, 6U}) {
      monitor.Observe(kv::NodeId(node), offset_us, 0, clocks.ns, /*peer_has_replica=*/false);
    }
  };
  observe_empty_nodes(2'000'000);
  EXPECT_TRUE(clocks.Check(&monitor));
  EXPECT_FALSE(monitor.confirmed());
  monitor.Observe(kv::NodeId(2), 0, 0, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor) && monitor.confirmed());
  monitor.Observe(kv::NodeId(2), 2'000'000, 0, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
  observe_empty_nodes(0);
  EXPECT_TRUE(clocks.Check(&monitor));
  monitor.Observe(kv::NodeId(3), 2'000'000, 0, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
}

TEST(ClockMonitor, TwoNodesCompareByTheSmallerBound) {
  ClockMonitor monitor(10 * kOffsetUs);
  const Clocks clocks;
  for (const uint32_t node : {2U, 3U}) monitor.Observe(kv::NodeId(node), 1'000'000, 0, clocks.ns);
  monitor.SetMaxOffsetOf(kv::NodeId(2), kOffsetUs);
  EXPECT_TRUE(clocks.Check(&monitor));
  monitor.SetMaxOffsetOf(kv::NodeId(3), kOffsetUs);
  EXPECT_NE(clocks.Why(&monitor).find("at most 250 ms"), std::string::npos);
  monitor.SetMaxOffsetOf(kv::NodeId(3), 20 * kOffsetUs);
  EXPECT_TRUE(clocks.Check(&monitor));
}

TEST(ClockMonitor, SilenceConfirmsNothing) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  const auto is_confirmed_later = [&] {
    clocks.Check(&monitor);
    clocks.Pass(2 * ClockMonitor::kSampleLifeNs);
    return clocks.Check(&monitor) && monitor.confirmed();
  };
  EXPECT_FALSE(is_confirmed_later());
  monitor.Observe(kv::NodeId(2), 0, 1000, clocks.ns);
  EXPECT_TRUE(is_confirmed_later());
  clocks.wall_us += 900'000;
  EXPECT_FALSE(is_confirmed_later());
  monitor.Observe(kv::NodeId(2), -900'000, 1000, clocks.ns);
  EXPECT_FALSE(is_confirmed_later());
}

TEST(ClockMonitor, OffFromBothPeersIsThisClock) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  monitor.Observe(kv::NodeId(2), 900'000, 1000, clocks.ns);
  monitor.Observe(kv::NodeId(3), 901'000, 1000, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
  EXPECT_NE(clocks.Why(&monitor).find("901 ms"), std::string::npos) << clocks.Why(&monitor);
}

TEST(ClockMonitor, HalfOfTheBoundIsAllowedAndTheRoundTripCountsAgainst) {
  const auto serves = [](int64_t offset_us, int64_t rtt_us) {
    ClockMonitor monitor(kOffsetUs);
    const Clocks clocks;
    monitor.Observe(kv::NodeId(2), offset_us, rtt_us, clocks.ns);
    return clocks.Check(&monitor);
  };
  EXPECT_TRUE(serves(-250'000, 0));
  EXPECT_TRUE(serves(200'000, 100'000));
  EXPECT_FALSE(serves(-201'000, 100'000));
  // So slow a ping can only prove a clock wrong.
  EXPECT_TRUE(serves(400'000, 800'000));
  EXPECT_FALSE(serves(700'000, 800'000));
}

TEST(ClockMonitor, APingThatWasHeldUpChangesNothingUnlessItDisagrees) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  monitor.Observe(kv::NodeId(2), 100'000, 30'000, clocks.ns);
  monitor.Observe(kv::NodeId(2), 190'000, 210'000, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor));
  EXPECT_EQ(monitor.FarthestRoundTripUs(), 30'000);
  monitor.Observe(kv::NodeId(2), 240'000, 60'000, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
}

// Whatever the clocks are, those that count as good are within the bound of each other.
TEST(ClockMonitor, TwoThatServeAreNeverFurtherApartThanTheBound) {
  Rng rng(1);
  for (int round = 0; round < 3000; ++round) {
    const auto nodes = static_cast<uint32_t>(rng.Between(2, 7));
    std::vector<int64_t> skews_us;
    for (uint32_t n = 0; n < nodes; ++n) skews_us.push_back(rng.Between(-kOffsetUs, kOffsetUs));
    int64_t lowest_us = 2 * kOffsetUs;
    int64_t highest_us = -2 * kOffsetUs;
    for (uint32_t n = 0; n < nodes; ++n) {
      ClockMonitor monitor(kOffsetUs);
      Clocks clocks;
      for (uint32_t peer = 0; peer < nodes; ++peer) {
        if (peer != n) {
          monitor.Observe(kv::NodeId(peer + 1), skews_us[peer] - skews_us[n], 0, clocks.ns);
        }
      }
      if (!clocks.Check(&monitor)) continue;
      lowest_us = std::min(lowest_us, skews_us[n]);
      highest_us = std::max(highest_us, skews_us[n]);
    }
    EXPECT_LE(highest_us - lowest_us, kOffsetUs) << "round " << round;
  }
}

TEST(ClockMonitor, DistrustsWhatWasGivenOutWhileTheClockWasBadWhoeverLooked) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  const int64_t began_us = clocks.wall_us;
  clocks.hybrid_us = began_us + 10;
  EXPECT_TRUE(clocks.Check(&monitor));
  clocks.hybrid_us = began_us + 20;
  EXPECT_TRUE(clocks.Check(&monitor));
  EXPECT_EQ(monitor.distrusted_until().wall_us(), began_us + 10);
  clocks.wall_us -= 10'000'000;
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.hybrid_us = began_us + 30;
  clocks.Pass(ClockMonitor::kSettleNs);
  EXPECT_TRUE(clocks.Check(&monitor));
  EXPECT_EQ(monitor.distrusted_until().wall_us(), began_us + 30);
}

TEST(ClockMonitor, AJumpIsSeenAtTheNextLookAndVouchedForByPeers) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  EXPECT_TRUE(clocks.Check(&monitor));
  clocks.Pass(kSecondNs);
  clocks.wall_us += 400'000;
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.Pass(1000);
  EXPECT_FALSE(clocks.Check(&monitor)) << "still nobody vouches for it";
  monitor.Observe(kv::NodeId(2), -200'000, 1000, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor)) << clocks.Why(&monitor);
}

TEST(ClockMonitor, ASingleNodeAcceptsAJumpAfterAWhile) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  EXPECT_TRUE(clocks.Check(&monitor));
  clocks.wall_us -= 3'600'000'000;
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.Pass(ClockMonitor::kSettleNs);
  EXPECT_TRUE(clocks.Check(&monitor));
}

TEST(ClockMonitor, RemembersABadTimeUntilPeersAppear) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  clocks.hybrid_us = clocks.wall_us;
  EXPECT_TRUE(clocks.Check(&monitor));
  clocks.wall_us -= 60'000'000;
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.Pass(ClockMonitor::kSettleNs);
  EXPECT_TRUE(clocks.Check(&monitor));
  monitor.Observe(kv::NodeId(2), 0, 100, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.Pass(60 * kSecondNs);
  EXPECT_TRUE(clocks.Check(&monitor));
}

TEST(ClockMonitor, ComesBackWhenTheClockDoes) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  monitor.Observe(kv::NodeId(2), 2'000'000, 100, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
  monitor.Observe(kv::NodeId(2), 2'000, 100, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor));
  EXPECT_EQ(clocks.Why(&monitor), "");
}

TEST(ClockMonitor, AfterABadTimeTheClockHasToPassWhatWasGivenOut) {
  ClockMonitor monitor(kOffsetUs);
  monitor.ExpectPeers();
  Clocks clocks;
  monitor.Observe(kv::NodeId(2), 0, 100, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor));
  clocks.wall_us += 8'000'000;
  clocks.hybrid_us = clocks.wall_us;
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.wall_us -= 8'000'000;
  EXPECT_FALSE(clocks.Check(&monitor));
  monitor.Observe(kv::NodeId(2), 0, 100, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor)) << "the hybrid clock is still in the future";
  EXPECT_NE(clocks.Why(&monitor).find("8000 ms behind"), std::string::npos) << clocks.Why(&monitor);
  for (int i = 0; i < 8; ++i) {
    clocks.Pass(kSecondNs);
    // What it takes in from others, or gives out, meanwhile changes nothing.
    ++clocks.hybrid_us;
    EXPECT_EQ(clocks.Check(&monitor), i == 7);
  }
}

TEST(ClockMonitor, ServesNothingUntilAPeerHasConfirmedItsClock) {
  ClockMonitor monitor(kOffsetUs);
  monitor.ExpectPeers();
  Clocks clocks;
  EXPECT_FALSE(clocks.Check(&monitor));
  monitor.Observe(kv::NodeId(2), 5'000'000, 100, clocks.ns);
  EXPECT_FALSE(clocks.Check(&monitor));
  monitor.Observe(kv::NodeId(2), 0, 100, clocks.ns);
  EXPECT_TRUE(clocks.Check(&monitor));
}

TEST(ClockMonitor, ServesAloneAfterAWhileOnlyIfItIsSelfSufficient) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  monitor.OnStart(0, clocks.ns);
  monitor.ExpectPeers();
  EXPECT_FALSE(clocks.Check(&monitor));
  clocks.Pass(ClockMonitor::kAloneNs);
  EXPECT_FALSE(clocks.Check(&monitor));
  monitor.SetSelfSufficient(true);
  EXPECT_TRUE(clocks.Check(&monitor));
}

TEST(ClockMonitor, EstimatesTheSlowestClockThatMayServe) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  clocks.Check(&monitor);
  const auto lag_us = [&] {
    return clocks.wall_us - monitor.SlowestClockUs(clocks.wall_us, clocks.ns);
  };
  monitor.Observe(kv::NodeId(2), -50'000, 40'000, clocks.ns);
  EXPECT_EQ(lag_us(), 49'000);
  monitor.Observe(kv::NodeId(3), -9'000'000, 1'000, clocks.ns);
  monitor.Observe(kv::NodeId(4), -1'500'000, 3'000'000, clocks.ns);
  EXPECT_EQ(lag_us(), 49'000) << "neither a wrong clock nor a one-way delay counts";
  clocks.wall_us += 100'000;
  EXPECT_EQ(lag_us(), 149'000);
  clocks.Pass(2 * ClockMonitor::kSampleLifeNs);
  clocks.Check(&monitor);
  EXPECT_LT(lag_us(), 0);
}

class KeepingAhead : public testing::Test {
 protected:
  KeepingAhead() {
    monitor_.SetPeerCount(2);
    Look();
  }
  void Look() { EXPECT_TRUE(monitor_.Check(clock_).ok()); }
  void Pong(uint32_t peer, int64_t ahead_ms, bool serves = true) {
    monitor_.Observe(kv::NodeId(peer), ahead_ms * 1000, 0, machine_.MonotonicNs(), true, serves);
    Look();
  }
  // Node 2 agrees with this clock, and node 3 is silent unless it has an offset.
  void Pass(int seconds, std::optional<int64_t> third_ms) {
    for (int i = 0; i < seconds; ++i) {
      machine_.Advance(kSecondNs);
      Pong(2, 0);
      if (third_ms.has_value()) Pong(3, *third_ms);
    }
  }
  int64_t AheadMs() const { return (clock_.TrustedUs() - machine_.WallUs()) / 1000; }

  ManualClock machine_{1'000'000'000};
  hlc::HybridClock clock_{&machine_, kOffsetUs};
  ClockMonitor monitor_{kOffsetUs, [](int64_t) {},
                        [this](hlc::TimeBases bases) { clock_.set_bases(bases); }};
};

TEST_F(KeepingAhead, OfAClockThatHasSteppedBackUntilAllEstimatesAreNewer) {
  Pass(7, 0);
  machine_.JumpWall(-200'000);
  EXPECT_EQ(AheadMs(), 200) << "before the next look";
  Look();
  Pass(5, 0);
  EXPECT_EQ(AheadMs(), 200);
  Pass(1, 0);
  EXPECT_EQ(AheadMs(), 0);
}

TEST_F(KeepingAhead, WithAServingPeerThatMayNotHaveHeardThisNode) {
  Pass(7, 100);
  EXPECT_EQ(AheadMs(), 0);
  Pass(7, std::nullopt);
  EXPECT_EQ(AheadMs(), 0);
  Pong(3, 100, /*serves=*/false);
  EXPECT_EQ(AheadMs(), 0);
  Pong(3, 100);
  EXPECT_EQ(AheadMs(), 100);
  Pong(4, -450);
  EXPECT_EQ(AheadMs(), 50) << "no further than the bound from the slowest";
}

TEST_F(KeepingAhead, ANodeThatIsCutOffReliesOnItsLastEstimates) {
  Pass(7, 100);
  Pong(2, -50);
  machine_.Advance(60 * kSecondNs);
  Look();
  EXPECT_EQ(AheadMs(), 100);
  EXPECT_GE(monitor_.distrusted_until().Next().wall_us(), machine_.WallUs());
  EXPECT_EQ(monitor_.SlowestClockUs(machine_.WallUs(), machine_.MonotonicNs()),
            machine_.WallUs() - 50'000);
}

TEST(ClockMonitor, OldSamplesDoNotCount) {
  ClockMonitor monitor(kOffsetUs);
  Clocks clocks;
  monitor.Observe(kv::NodeId(2), 2'000'000, 100, clocks.ns);
  for (int i = 0; i < 6; ++i) {
    clocks.Pass(kSecondNs);
    clocks.Check(&monitor);
  }
  EXPECT_TRUE(clocks.Check(&monitor));
}

}  // namespace
}  // namespace steno::cluster
