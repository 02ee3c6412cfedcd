// What has to finish although all nodes are 100 ms apart.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "kv/storage/snapshot.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class AtDistance : public ThreeNodesTest {
 protected:
  AtDistance()
      : ThreeNodesTest({.tuning = {.keep_log_bytes = 8 << 10,
                                   .flush_log_bytes = 1 << 20,
                                   .keep_log_bytes_max = 1 << 20,
                                   .keep_live_log_bytes_max = 1 << 20},
                        .thresholds = {.command_keys = 50},
                        .segment_bytes = 1 << 20}) {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int)");
    Sql(0, "INSERT INTO t SELECT i, 0 FROM generate_series(1, 100) i");
    network_.SetDistances({100'000, 100'000, 100'000});
    Wait(10 * kNsPerSecond);
  }

  // Reads row 1 every 10 ms for as long as `*reads` is set.
  static Task<void> KeepReading(SqlConnection* sql, std::shared_ptr<bool> reads) {
    while (*reads) {
      EXPECT_TRUE((co_await sql->Run("SELECT * FROM t WHERE id = 1")).has_value());
      co_await Sleep(10 * kNsPerMs);
    }
  }
};

TEST_F(AtDistance, ALargeCommit) {
  cluster_.clock(Leaseholder()).SetSkewUs(150'000);
  const int64_t began_ns = scheduler_.now_ns();
  EXPECT_EQ(Sql(Follower(), "UPDATE t SET n = n + 1"), "UPDATE 100");
  EXPECT_LT(scheduler_.now_ns() - began_ns, 3 * kNsPerSecond);
  EXPECT_EQ(Sql(Leaseholder(), "SELECT sum(n) FROM t"), "100");
}

TEST_F(AtDistance, ACommitOverRangesOfARowThatIsReadAllTheTime) {
  Sql(0, "ALTER TABLE t SPLIT AT VALUES (50)");
  const auto reads = std::make_shared<bool>(true);
  for (int n = 0; n < cluster_.size(); ++n) {
    cluster_.SpawnClient(n, KeepReading(cluster_.gateway(n, 2).sql, reads));
  }
  for (int n = 0; n < cluster_.size(); ++n) {
    const int64_t began_ns = scheduler_.now_ns();
    EXPECT_EQ(Sql(n, "UPDATE t SET n = n + 1 WHERE id IN (1, 100)"), "UPDATE 2");
    EXPECT_LT(scheduler_.now_ns() - began_ns, 3 * kNsPerSecond);
  }
  *reads = false;
}

TEST_F(AtDistance, ACommitOverRangesOutrunsTheClosedTimestamp) {
  Sql(0, "ALTER TABLE t SPLIT AT VALUES (50)");
  EXPECT_EQ(Sql(0, "ALTER SYSTEM SET steno.closed_timestamp_lag = 100"), "ALTER SYSTEM");
  Wait(10 * kNsPerSecond);
  // With a stale reader, open transactions no longer hold the closed timestamp back.
  cluster_.gateway(0, 1).db->StaleReadTime(1'000'000);
  for (int n = 0; n < cluster_.size(); ++n) {
    const int64_t began_ns = scheduler_.now_ns();
    Sql(n, "BEGIN; SELECT n FROM t WHERE id = 1; UPDATE t SET n = n + 1 WHERE id = 100");
    Wait(kNsPerSecond);
    EXPECT_EQ(Sql(n, "COMMIT"), "COMMIT");
    EXPECT_LT(scheduler_.now_ns() - began_ns, 4 * kNsPerSecond);
  }
}

// One chunk for each round trip would take two seconds.
TEST_F(AtDistance, ASnapshotOfTwentyChunks) {
  const int behind = Follower();
  const int leader = Leaseholder();
  Sql(leader, "CREATE TABLE wide (id int PRIMARY KEY, v text)");
  cluster_.Crash(behind, CrashKind::kProcess);
  for (int i = 0; i < 10; ++i) {
    const std::string first = std::to_string(i * 10);
    Sql(leader, "INSERT INTO wide SELECT " + first +
                    " + i, repeat('x', 100000) FROM generate_series(1, 10) i");
  }
  Wait(10 * kNsPerSecond);
  cluster_.Restart(behind);
  const uint64_t before = network_.counters().delivered_bytes;
  while (network_.counters().delivered_bytes < before + storage::kSnapshotChunkBytes) {
    scheduler_.RunNext();
  }
  Wait(kNsPerSecond);
  EXPECT_EQ(cluster_.Status(behind).value_or(store::RangeStatus()).stats.snapshots_installed, 1U);
}

}  // namespace
}  // namespace steno::sim
