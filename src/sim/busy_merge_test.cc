// Ranges merge although transactions keep writing to several of them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class BusyMerge : public ThreeNodesTest {
 protected:
  BusyMerge() : ThreeNodesTest({.tuning = {}, .merge_after_ms = 1'000, .segment_bytes = 1 << 20}) {}
};

TEST_F(BusyMerge, NeedsNoPauseInTheWrites) {
  constexpr int kWrites = 300;
  ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int)"), "CREATE TABLE");
  Sql(0, "INSERT INTO t SELECT g, 0 FROM generate_series(0, 7) g");
  Sql(0, "ALTER TABLE t SPLIT AT VALUES (1), (2), (3), (4), (5), (6), (7)");
  Wait(kNsPerSecond);
  ASSERT_EQ(cluster_.Statuses(0).size(), 8U);
  Sql(0, "ALTER TABLE t UNSPLIT ALL");
  for (int i = 0; i < kWrites; ++i) {
    ASSERT_EQ(
        Sql(0, fmt::format("UPDATE t SET n = n + 1 WHERE id IN ({}, {})", i % 8, (i + 3) % 8)),
        "UPDATE 2");
    Wait(50 * kNsPerMs);
  }
  EXPECT_EQ(cluster_.Statuses(0).size(), 1U);
  EXPECT_EQ(Sql(0, "SELECT sum(n) FROM t"), std::to_string(2 * kWrites));
}

}  // namespace
}  // namespace steno::sim
