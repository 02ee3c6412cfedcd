#include "kv/store/policies/usage.h"

#include <gtest/gtest.h>

namespace steno::store {
namespace {

constexpr kv::RangeId kTenantRange(7);
constexpr int64_t kUsageSecond = 1'000'000'000;

TEST(Usage, OldRequestsFadeAndCeasedUseIsForgotten) {
  Usage usage;
  for (int64_t second = 0; second < 600; ++second) {
    const kv::NodeId gateway(second < 300 ? 1U : 2U);
    usage.NoteCommit(kTenantRange, gateway, second * kUsageSecond);
    usage.NoteReads(kTenantRange, gateway, 16);
  }
  const cluster::Use use = usage.Of(kTenantRange);
  EXPECT_EQ(use.commits, 600U);
  EXPECT_EQ(use.lasted_ns, 599 * kUsageSecond);
  EXPECT_GT(use.requests.at(kv::NodeId(2)), 9 * use.requests.at(kv::NodeId(1)));
  usage.Expire(900 * kUsageSecond);
  EXPECT_EQ(usage.Of(kTenantRange).commits, 0U);
}

TEST(Usage, RemembersLastingUseFromHereWhileAnotherNodeLeads) {
  Usage usage;
  for (int i = 0; i < 100; ++i) usage.NoteSent(kTenantRange, 0);
  EXPECT_FALSE(usage.Of(kTenantRange).was_used_from_here) << "a burst";
  usage.NoteSent(kTenantRange, 30 * kUsageSecond);
  usage.Forget(kTenantRange);
  EXPECT_TRUE(usage.Of(kTenantRange).was_used_from_here);
  usage.Expire(331 * kUsageSecond);
  EXPECT_FALSE(usage.Of(kTenantRange).was_used_from_here);
}

}  // namespace
}  // namespace steno::store
