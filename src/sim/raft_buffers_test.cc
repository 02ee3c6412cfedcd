// Writes beyond a store's Raft buffers wait, and do not fail.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class RaftBuffers : public ThreeNodesTest {
 protected:
  RaftBuffers()
      : ThreeNodesTest({.tuning = {.raft_buffer_bytes = 16 << 10}, .segment_bytes = 1 << 20}) {}

  // Returns how many writes have waited so far.
  uint64_t InsertConcurrently(int row_bytes) {
    std::vector<std::shared_ptr<std::string>> results;
    for (int client = 0; client < 8; ++client) {
      results.push_back(std::make_shared<std::string>());
      const std::string insert =
          fmt::format("INSERT INTO t VALUES ({}, repeat('x', {}))", row_bytes + client, row_bytes);
      cluster_.SpawnClient(0, Ask(cluster_.gateway(0, client).sql, insert, results.back()));
    }
    Wait(2 * kNsPerSecond);
    for (const auto& result : results) EXPECT_EQ(*result, "INSERT 0 1");
    return cluster_.Status(Leaseholder())->stats.throttled_writes;
  }
};

TEST_F(RaftBuffers, DelayOnlyLargeWrites) {
  ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY, pad text)"), "CREATE TABLE");
  EXPECT_EQ(InsertConcurrently(10), 0U);
  EXPECT_GE(InsertConcurrently(20'000), 4U);
}

TEST_F(RaftBuffers, ABacklogDelaysOnlyLargeWrites) {
  ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY, pad text)"), "CREATE TABLE");
  EXPECT_EQ(InsertConcurrently(1000), 0U);
  for (int n = 0; n < 3; ++n) cluster_.SimulateBacklog(n, true);
  EXPECT_EQ(InsertConcurrently(10), 0U);
  EXPECT_GE(InsertConcurrently(1100), 8U);
}

TEST_F(RaftBuffers, ACommitOverSeveralRangesOutlastsTheClosedTimestamp) {
  ASSERT_EQ(Sql(0, "ALTER SYSTEM SET steno.closed_timestamp_lag = '100ms'"), "ALTER SYSTEM");
  ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY, pad text)"), "CREATE TABLE");
  ASSERT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (2)"), "ALTER TABLE");
  // Without stale readers, an open transaction holds the closed timestamp back.
  ASSERT_EQ(Sql(1, "SET steno.max_staleness = '1s'"), "SET");
  ASSERT_EQ(Sql(1, "SELECT count(*) FROM t"), "0");
  Wait(5 * kNsPerSecond);
  for (int n = 0; n < 3; ++n) cluster_.SimulateBacklog(n, true);
  const auto result =
      Start(0, "INSERT INTO t VALUES (1, repeat('x', 1000)), (2, repeat('x', 1000))");
  Wait(300 * kNsPerMs);
  EXPECT_EQ(*result, "") << "the backlog has not delayed it";
  Wait(2 * kNsPerSecond);
  EXPECT_EQ(*result, "INSERT 0 2");
}

}  // namespace
}  // namespace steno::sim
