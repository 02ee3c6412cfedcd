#include "kv/store/policies/gateway_tracker.h"

#include <gtest/gtest.h>

namespace steno::store {
namespace {

using cluster::Gateway;

constexpr kv::RangeId kUsedRange(7);
constexpr kv::NodeId kA(1);
constexpr kv::NodeId kB(2);
constexpr int64_t kSecondNs = 1'000'000'000;

void Read(GatewayTracker* gateways, kv::NodeId from, int count) {
  for (int i = 0; i < count; ++i) gateways->NoteSample(kUsedRange, from, false);
}

TEST(GatewayTracker, KnowsWhoAsksForNearlyAll) {
  GatewayTracker gateways(16);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), std::nullopt);
  Read(&gateways, kA, 90);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 90), Gateway{kA});
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 91), std::nullopt) << "too few";
  Read(&gateways, kB, 10);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), Gateway{kA});
  Read(&gateways, kB, 1);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), std::nullopt) << "others ask, too";
}

TEST(GatewayTracker, KnowsWhetherTheyWrite) {
  GatewayTracker gateways(16);
  Read(&gateways, kA, 90);
  for (int i = 0; i < 10; ++i) gateways.NoteSample(kUsedRange, kA, true);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), Gateway{kA});
  gateways.NoteSample(kUsedRange, kA, true);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), (Gateway{.node = kA, .writes = true}));
}

TEST(GatewayTracker, ForgetsWhatWasAskedLongAgo) {
  GatewayTracker gateways(16);
  gateways.Tick(kUsedRange, 100 * kSecondNs);
  Read(&gateways, kA, 50);
  gateways.Tick(kUsedRange, 111 * kSecondNs);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 50), Gateway{kA});
  Read(&gateways, kB, 4);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), Gateway{kA});
  Read(&gateways, kB, 6);
  gateways.Tick(kUsedRange, 122 * kSecondNs);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), Gateway{kB});
  gateways.Forget(kUsedRange);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), std::nullopt);
}

TEST(GatewayTracker, RemembersThroughAPause) {
  GatewayTracker gateways(16);
  gateways.Tick(kUsedRange, 100 * kSecondNs);
  Read(&gateways, kA, 50);
  for (int64_t second = 111; second < 400; ++second) gateways.Tick(kUsedRange, second * kSecondNs);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 50), Gateway{kA});
  gateways.Tick(kUsedRange, 412 * kSecondNs);
  EXPECT_EQ(gateways.MainGateway(kUsedRange, 1), std::nullopt);
}

TEST(GatewayTracker, OldRequestsFadeAndCeasedUseIsForgotten) {
  GatewayTracker usage(16);
  for (int64_t second = 0; second < 600; ++second) {
    const kv::NodeId gateway(second < 300 ? 1U : 2U);
    usage.NoteCommit(kUsedRange, gateway, second * kSecondNs);
    usage.NoteSample(kUsedRange, gateway, false);
  }
  const cluster::Use use = usage.UseOf(kUsedRange);
  EXPECT_EQ(use.commits, 600U);
  EXPECT_EQ(use.lasted_ns, 599 * kSecondNs);
  EXPECT_GT(use.requests.at(kv::NodeId(2)), 9 * use.requests.at(kv::NodeId(1)));
  usage.Expire(900 * kSecondNs);
  EXPECT_EQ(usage.UseOf(kUsedRange).commits, 0U);
}

TEST(GatewayTracker, RemembersLastingUseFromHereWhileAnotherNodeLeads) {
  GatewayTracker usage(16);
  for (int i = 0; i < 100; ++i) usage.NoteSent(kUsedRange, 0);
  EXPECT_FALSE(usage.UseOf(kUsedRange).was_used_from_here) << "a burst";
  usage.NoteSent(kUsedRange, 30 * kSecondNs);
  usage.Forget(kUsedRange);
  EXPECT_TRUE(usage.UseOf(kUsedRange).was_used_from_here);
  usage.Expire(331 * kSecondNs);
  EXPECT_FALSE(usage.UseOf(kUsedRange).was_used_from_here);
}

}  // namespace
}  // namespace steno::store
