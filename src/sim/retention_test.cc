// Retention counts the time for which the cluster has served, whatever the clocks show.
#include <gtest/gtest.h>

#include <string>

#include "sim/three_nodes_test_util.h"
#include "sql/replication/slots.h"

namespace steno::sim {
namespace {

class RetentionTest : public ThreeNodesTest {
 protected:
  static constexpr int64_t kTtlS = 60;
  static constexpr int64_t kYearUs = int64_t{365} * 86'400'000'000;

  RetentionTest()
      : ThreeNodesTest({.tuning = {.gc = {.trigger = {.versions = 1, .share = 0}}},
                        .segment_bytes = 1 << 20,
                        .dropped_rows = {.delay_ns = kNsPerSecond},
                        .gc_ttl_ms = kTtlS * 1000,
                        .runs_all_jobs = true}) {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1)");
    Sql(0, "CREATE TABLE dropped AS SELECT 7");
    Wait(2 * kNsPerSecond);
    as_of_ = " AS OF SYSTEM TIME '" + Sql(0, "SELECT hlc_timestamp()") + "'";
    Sql(0, "UPDATE t SET n = 2; DROP TABLE dropped");
    Wait(2 * kNsPerSecond);
  }

  void SetClocksAhead() {
    for (const int n : cluster_.members()) cluster_.clock(n).SetSkewUs(kYearUs);
  }

  void ExpectHistoryForTheTtl() {
    Wait(kTtlS / 2 * kNsPerSecond);
    EXPECT_EQ(Sql(1, "SELECT n FROM t" + as_of_), "1");
    EXPECT_EQ(Sql(1, "SELECT * FROM dropped" + as_of_), "7");
    Wait(kTtlS * kNsPerSecond);
    EXPECT_EQ(Sql(1, "SELECT n FROM t" + as_of_), "snapshot too old");
    const kv::Timestamp a_ttl_ago = cluster_.node(1).db()->Now().Plus(-kTtlS * 1'000'000);
    EXPECT_GT(cluster_.node(1).store().CollectableUpTo(), a_ttl_ago.Plus(-5'000'000));
  }

  std::string as_of_;
};

TEST_F(RetentionTest, HistoryOutlastsAStepOfAllClocks) {
  SetClocksAhead();
  ExpectHistoryForTheTtl();
}

TEST_F(RetentionTest, HistoryOutlastsARestartAtALaterTime) {
  cluster_.CrashAll();
  SetClocksAhead();
  for (const int n : cluster_.members()) cluster_.Restart(n);
  ExpectHistoryForTheTtl();
}

TEST_F(RetentionTest, ASlotOutlastsAStepOfAllClocks) {
  const std::string peek = "SELECT count(*) FROM pg_logical_slot_peek_changes('s', NULL, NULL)";
  Sql(0, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
  Sql(0, "UPDATE t SET n = 3");
  SetClocksAhead();
  Wait(2 * kTtlS * kNsPerSecond);
  EXPECT_EQ(Sql(1, peek), "3");
  Sql(0, "ALTER SYSTEM SET steno.slot_retention = '1min'");
  Wait(kTtlS * kNsPerSecond);
  EXPECT_EQ(Sql(1, "SELECT wal_status FROM pg_replication_slots"), "lost");
}

TEST(SlotRetention, Is23HoursFromTheFirstUnloggedChange) {
  constexpr int64_t kHourUs = 3'600'000'000;
  const auto hour = [](int64_t n) { return kv::Timestamp::FromWall((1000 + n) * kHourUs); };
  sql::Slot slot;
  const auto is_overdue_at = [&](int64_t now) {
    return sql::IsSlotOverdue(slot, 168 * kHourUs, [&](int64_t us) { return hour(now).Plus(-us); });
  };
  slot.confirmed = slot.logged_from = hour(0).raw();
  EXPECT_FALSE(is_overdue_at(168));
  EXPECT_TRUE(is_overdue_at(169));
  slot.unlogged_from = hour(30).raw();
  slot.logged_from = hour(45).raw();
  EXPECT_FALSE(is_overdue_at(53));
  EXPECT_TRUE(is_overdue_at(54));
}

}  // namespace
}  // namespace steno::sim
