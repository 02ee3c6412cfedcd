// A read that waits for a slow disk follows the lease to another node.
#include <gtest/gtest.h>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class SlowRead : public ThreeNodesTest {
 protected:
  SlowRead()
      : ThreeNodesTest(
            {.tuning = {.prefetch = range::PrefetchMode::kAlways}, .segment_bytes = 1 << 20}) {}
};

TEST_F(SlowRead, EndsWhenTheLeaseMoves) {
  const int slow = Leaseholder();
  const int gateway = Follower();
  Sql(gateway, "CREATE TABLE t AS SELECT 7");
  ASSERT_EQ(Sql(gateway, "TABLE t"), "7");
  cluster_.disk_speed(slow) = {.min_us = 15'000'000, .max_us = 15'000'000};
  const auto result = Start(gateway, "TABLE t");
  Wait(kNsPerSecond / 10);
  ASSERT_EQ(*result, "");
  Wait(10 * kNsPerSecond);
  ASSERT_NE(Leaseholder(), slow);
  EXPECT_EQ(*result, "7");
}

}  // namespace
}  // namespace steno::sim
