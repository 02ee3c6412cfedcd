#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "kv/store/store_group_test_util.h"

namespace steno::store {
namespace {

// The parameter says whether the disk is at fault, or the network.
class ImpairedNode : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    ASSERT_TRUE(group_.WaitForVoters(3));
    ASSERT_TRUE(RegainsItsShare(60));
    group_.time().Run(10'000);
  }

  // Too mild for an election.
  void Impair(const std::vector<int>& nodes, int seconds) {
    for (int i = 0; i < seconds; ++i) {
      for (const int n : nodes) SetDelay(n, GetParam() || i % 3 == 0 ? 210 : 1);
      group_.time().Run(1'000);
    }
    for (const int n : nodes) SetDelay(n, 1);
  }
  void SetDelay(int n, int64_t ms) {
    GetParam() ? group_.SetLogDelay(n, ms) : group_.SetDelay(n, ms);
  }
  int64_t Leases() { return std::ranges::count_if(group_.Statuses(3), &RangeStatus::leader); }
  bool RegainsItsShare(int64_t seconds) {
    for (; seconds > 0 && Leases() != 2; --seconds) group_.time().Run(1'000);
    return Leases() == 2;
  }
  uint64_t Terms() {
    uint64_t sum = 0;
    for (const RangeStatus& status : group_.Statuses(1)) sum += status.term;
    return sum;
  }

  StoreGroup group_{{.nodes = 3, .borders = {"g", "h", "i", "j", "k"}}};
};

TEST_P(ImpairedNode, ShedsItsLeasesAndForLongerAfterARelapse) {
  Impair({3}, 40);
  ASSERT_EQ(Leases(), 0);
  const uint64_t terms = Terms();
  Impair({3}, 60);
  EXPECT_EQ(Terms(), terms);
  ASSERT_TRUE(RegainsItsShare(60));
  Impair({3}, 40);
  EXPECT_FALSE(RegainsItsShare(60));
  EXPECT_TRUE(RegainsItsShare(40));
}

TEST_P(ImpairedNode, KeepsThemIfTheFaultIsBriefOrShared) {
  const uint64_t terms = Terms();
  Impair({3}, 6);
  Impair({2, 3}, 60);
  Impair({1, 2, 3}, 60);
  group_.time().Run(60'000);
  EXPECT_EQ(Terms(), terms);
}

INSTANTIATE_TEST_SUITE_P(Both, ImpairedNode, testing::Bool());

}  // namespace
}  // namespace steno::store
