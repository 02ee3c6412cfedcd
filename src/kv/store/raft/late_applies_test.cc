#include "kv/store/raft/late_applies.h"

#include <gtest/gtest.h>

#include "kv/store/store_rows_test_util.h"

namespace steno::store {
namespace {

constexpr int64_t kLateMs = LateApplies::kLateNs / 1'000'000;

// Three replicas, the first of which leads, and whose followers have applied something just now.
class LateAppliesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    MakeThree(&group_);
    ASSERT_TRUE(PutMany(&group_, 5, 10));
  }
  uint64_t Lag(int n) { return group_.Status(1)->applied - group_.Status(n)->applied; }

  StoreGroup group_{{.nodes = 3}};
};

TEST_F(LateAppliesTest, FollowersCatchUpByThemselves) {
  EXPECT_GT(Lag(2), 0u);
  EXPECT_GT(Lag(3), 0u);
  // Followers hear of the last commit with the next heartbeat.
  ASSERT_TRUE(group_.time().RunUntil(1000, [this] {
    const uint64_t last = group_.Status(1)->commit;
    return group_.Status(2)->commit == last && group_.Status(3)->commit == last;
  }));
  // What waits now, and what has come behind it.
  group_.time().Run(2 * kLateMs + 5);
  EXPECT_EQ(Lag(2), 0u);
  EXPECT_EQ(Lag(3), 0u);
}

TEST_F(LateAppliesTest, FollowersApplyManyCommandsAtOnce) {
  const uint64_t writes = group_.Status(2)->applied;
  uint64_t changes = 0;
  uint64_t last = writes;
  for (int i = 10; i < 60; ++i) {
    ASSERT_TRUE(PutMany(&group_, i, i + 1));
    changes += std::exchange(last, group_.Status(2)->applied) != last;
  }
  EXPECT_GT(last, writes);
  EXPECT_LT(changes, (last - writes) / 2);
}

TEST_F(LateAppliesTest, ASplitWaitsForNothing) {
  EXPECT_GT(Lag(2), 0u);
  ASSERT_TRUE(group_.Split(Name(5), 2));
  const auto has_right = [this] { return group_.Status(2, kv::RangeId(2)).has_value(); };
  EXPECT_TRUE(group_.time().RunUntil(kLateMs / 2, has_right));
}

TEST_F(LateAppliesTest, WhoComesToLeadHasAll) {
  EXPECT_GT(Lag(2), 0u);
  group_.Kill(1);
  ExpectMany(&group_, 0, 10);
}

}  // namespace
}  // namespace steno::store
