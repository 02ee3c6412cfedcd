// Each documented remedy for full disks works while all of them are full.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "kv/api/keys.h"
#include "sim/operator.h"
#include "sim/three_nodes_test_util.h"
#include "sql/catalog/replication/streamed_tables.h"

namespace steno::sim {
namespace {

class FullDisks : public ThreeNodesTest {
 protected:
  static constexpr char kUpdate[] = "UPDATE t SET v = v + 1 WHERE id = 1";
  static constexpr int kUpdates = 100;

  FullDisks() : ThreeNodesTest({.gc_ttl_ms = 600'000, .disks_fill = true, .runs_all_jobs = true}) {}

  void SetUp() override {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0)");
    // The operation log is then in another range than the catalog.
    Sql(0, "ALTER TABLE t SPLIT AT VALUES (5)");
    Sql(0, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
    for (int i = 0; i < kUpdates; ++i) ASSERT_EQ(Sql(0, kUpdate), "UPDATE 1");
    Wait(kNsPerSecond);  // until the last intents are versions
    rows_ = kv::keys::IndexSpan(
        kv::keys::InDefaultTablespace(std::stoull(Sql(0, "SELECT 't'::regclass::int"))), 1);
    ASSERT_GE(CountVersions(cluster_.engine(0), rows_), kUpdates);
    ASSERT_GE(CountVersions(cluster_.engine(0), sql::OperationLogs()), kUpdates);
    for (int n = 0; n < cluster_.size(); ++n) cluster_.SetDiskLevel(n, DiskLevel::kFull);
    Wait(5 * kNsPerSecond);
    ASSERT_TRUE(Sql(0, kUpdate).starts_with("the disk of node"));
  }

  // Returns whether all nodes come to hold no more than `versions` in the span.
  bool Shrinks(const kv::Span& span, int64_t versions) {
    const auto has_shrunk = [&](int n) {
      return CountVersions(cluster_.engine(n), span) <= versions;
    };
    for (int seconds = 0; seconds < 120; ++seconds) {
      if (std::ranges::all_of(cluster_.members(), has_shrunk)) return true;
      Wait(kNsPerSecond);
    }
    return false;
  }
  void ExpectHistoryIsFreed() {
    ASSERT_EQ(Sql(0, "ALTER SYSTEM SET steno.gc_ttl = '1s'"), "ALTER SYSTEM");
    EXPECT_TRUE(Shrinks(rows_, kUpdates / 2));
    EXPECT_TRUE(Shrinks(sql::OperationLogs(), kUpdates / 2));
  }

  kv::Span rows_;
};

TEST_F(FullDisks, DroppingASlotFreesItsLog) {
  ASSERT_EQ(Sql(0, "SELECT 1 FROM pg_drop_replication_slot('s')"), "1");
  ExpectHistoryIsFreed();
}

TEST_F(FullDisks, ConsumingASlotFreesItsLog) {
  ASSERT_EQ(Sql(0, "SELECT count(*) FROM pg_logical_slot_get_changes('s', NULL, NULL)"),
            std::to_string(3 * kUpdates));
  ExpectHistoryIsFreed();
}

TEST_F(FullDisks, AShorterRetentionLosesTheSlotAndFreesItsLog) {
  ASSERT_EQ(Sql(0, "ALTER SYSTEM SET steno.slot_retention = '2s'"), "ALTER SYSTEM");
  ExpectHistoryIsFreed();
  EXPECT_EQ(Sql(0, "SELECT wal_status FROM pg_replication_slots"), "lost");
}

TEST_F(FullDisks, DropFreesTheRows) {
  ASSERT_EQ(Sql(0, "DROP TABLE t"), "DROP TABLE");
  EXPECT_TRUE(Shrinks(rows_, 0));
}

TEST_F(FullDisks, TruncateFreesTheRowsAndKeepsTheBacklog) {
  ASSERT_EQ(Sql(0, "TRUNCATE t"), "TRUNCATE TABLE");
  EXPECT_TRUE(Shrinks(rows_, 0));
  EXPECT_EQ(Sql(0, "SELECT count(*) FROM pg_logical_slot_get_changes('s', NULL, NULL)"),
            std::to_string(3 * (kUpdates + 1)));
}

TEST_F(FullDisks, NewNodesTakeOver) {
  for (int i = 0; i < 3; ++i) cluster_.AddMachine();
  Wait(60 * kNsPerSecond);
  EXPECT_EQ(Sql(0, kUpdate), "UPDATE 1");
}

}  // namespace
}  // namespace steno::sim
