// READ ONLY transactions beside writers of tables in different ranges.
#include <gtest/gtest.h>

#include <string>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class ReadOnlyTxn : public ThreeNodesTest {
 protected:
  ReadOnlyTxn() {
    Sql(0, "CREATE TABLE a (id int PRIMARY KEY, n int)");
    Sql(0, "CREATE TABLE b (id int PRIMARY KEY, n int)");
    Sql(0, "INSERT INTO a VALUES (1, 0); INSERT INTO b VALUES (1, 0)");
    EXPECT_EQ(Sql(0, "ALTER TABLE b SPLIT AT VALUES (0)"), "ALTER TABLE");
    Wait(3 * kNsPerSecond);
  }
  void Increment() {
    EXPECT_EQ(Sql(1, "BEGIN"), "BEGIN");
    Sql(1, "UPDATE a SET n = n + 1");
    Sql(1, "UPDATE b SET n = n + 1");
    EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
    ++increments_;
  }
  // The transaction of node 0 sees the increments so far, and not the next one.
  void ExpectSnapshot() {
    const std::string before = std::to_string(increments_);
    EXPECT_EQ(Sql(0, "SELECT sum(n) FROM a"), before);
    Increment();
    EXPECT_EQ(Sql(0, "SELECT sum(n) FROM b"), before);
    EXPECT_EQ(Sql(0, "SELECT n FROM a WHERE id = 1"), before);
    EXPECT_EQ(Sql(0, "COMMIT"), "COMMIT");
  }

  int increments_ = 0;
};

TEST_F(ReadOnlyTxn, KeepsItsSnapshot) {
  for (const char* begin : {"BEGIN READ ONLY", "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                            "BEGIN; SELECT count(*) FROM pg_class; SET TRANSACTION READ ONLY",
                            "SET default_transaction_read_only = on; COMMIT; BEGIN"}) {
    SCOPED_TRACE(begin);
    Increment();
    Sql(0, begin);
    ExpectSnapshot();
  }
}

TEST_F(ReadOnlyTxn, KeepsItsSnapshotWhenItWaitsForATableLock) {
  Sql(0, "BEGIN READ ONLY");
  EXPECT_EQ(Sql(0, "SELECT sum(n) FROM a"), "0");
  Sql(1, "BEGIN; LOCK TABLE b; UPDATE a SET n = 1; UPDATE b SET n = 1");
  const auto sum = Start(0, "SELECT sum(n) FROM b");
  Wait(kNsPerSecond);
  EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
  while (sum->empty()) scheduler_.RunNext();
  EXPECT_EQ(*sum, "0");
  EXPECT_EQ(Sql(0, "COMMIT"), "COMMIT");
}

TEST_F(ReadOnlyTxn, AQueryThatHasSentRowsKeepsItsSnapshot) {
  Sql(0, "INSERT INTO a SELECT g, 0 FROM generate_series(2, 100) g");
  const auto first = Start(0,
                           "SELECT n, repeat('x', 10000) FROM a UNION ALL "
                           "SELECT 0, pg_sleep(0.3)::text UNION ALL SELECT n, '' FROM b");
  Wait(100 * kNsPerMs);
  Increment();
  while (first->empty()) scheduler_.RunNext();
  EXPECT_EQ(*first, "0");
}

TEST_F(ReadOnlyTxn, KeepsItsSnapshotWithANodeDownIfItLocksItsTables) {
  cluster_.Crash(2, CrashKind::kProcess);
  Wait(10 * kNsPerSecond);
  Increment();
  Sql(0, "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; SELECT count(*) FROM pg_class");
  EXPECT_EQ(Sql(0, "LOCK TABLE a IN ACCESS SHARE MODE"), "LOCK TABLE");
  EXPECT_EQ(Sql(0, "LOCK TABLE b IN ACCESS SHARE MODE"), "LOCK TABLE");
  ExpectSnapshot();
}

TEST_F(ReadOnlyTxn, AStaleQueryThatCannotReadTheCatalogReportsItsTimeout) {
  Sql(2, "SET steno.max_staleness = '1s'");
  Sql(2, "SET statement_timeout = '1s'");
  for (const int n : {0, 1}) cluster_.Crash(n, CrashKind::kProcess);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Sql(2, "SELECT sum(n) FROM a"), "canceling statement due to statement timeout");
}

TEST_F(ReadOnlyTxn, DoesNotWaitForTheClockOffset) {
  const int64_t began_ns = scheduler_.now_ns();
  EXPECT_EQ(Sql(2, "BEGIN READ ONLY; SELECT sum(n) FROM a; COMMIT"), "0");
  EXPECT_LT(scheduler_.now_ns() - began_ns, 100 * kNsPerMs);
}

}  // namespace
}  // namespace steno::sim
