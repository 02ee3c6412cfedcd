// Ranges merge while other requests keep arriving.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <variant>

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

TEST_F(BusyMerge, ADuplicateSplitDoesNotReviveAMergedRange) {
  Sql(0, "CREATE TABLE t (id int PRIMARY KEY)");
  Sql(0, "INSERT INTO t VALUES (1), (2)");
  kv::BatchRequest duplicate;
  duplicate.txn.id = {1, 1};
  duplicate.txn.read_ts = cluster_.node(0).clock().Now();
  Sql(0, "ALTER TABLE t SPLIT AT VALUES (2)");
  Wait(kNsPerSecond);
  const auto ranges = cluster_.Statuses(0);
  ASSERT_EQ(ranges.size(), 2U);
  duplicate.range = ranges[0].descriptor.id;
  duplicate.requests.emplace_back(
      kv::SplitRequest{ranges[1].descriptor.span.start, ranges[1].descriptor.id});
  Sql(0, "ALTER TABLE t UNSPLIT ALL");
  Wait(30 * kNsPerSecond);
  ASSERT_EQ(cluster_.Statuses(0).size(), 1U);

  bool refused = false;
  cluster_.node(Leaseholder()).store().Execute(duplicate, [&](const kv::BatchResponse& response) {
    refused = !response.ok() && std::holds_alternative<kv::WriteTooOld>(response.refusal());
  });
  Wait(10 * kNsPerSecond);
  EXPECT_TRUE(refused);
  EXPECT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (2)"), "ALTER TABLE");
  EXPECT_EQ(Sql(0, "SELECT count(*) FROM t"), "2");
}

}  // namespace
}  // namespace steno::sim
