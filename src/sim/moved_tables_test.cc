// SET TABLESPACE while other nodes have plans for the table, and numbers of its sequence.
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class MovedTables : public ThreeNodesTest {
 protected:
  explicit MovedTables(int64_t gc_ttl_ms = 500)
      : ThreeNodesTest({.tuning = {},
                        .segment_bytes = 1 << 20,
                        .dropped_rows = {.delay_ns = 10 * kNsPerSecond},
                        .gc_ttl_ms = gc_ttl_ms}) {}

  void SetUp() override {
    ASSERT_EQ(Sql(0, "CREATE TABLESPACE named"), "CREATE TABLESPACE");
    Sql(0, "CREATE TABLE t (id serial PRIMARY KEY, v int)");
  }
};

class MovedTablesWithHistory : public MovedTables {
 protected:
  MovedTablesWithHistory() : MovedTables(/*gc_ttl_ms=*/600'000) {}
};

TEST_F(MovedTables, AreFoundByPlansOfOtherNodes) {
  Sql(0, "INSERT INTO t VALUES (1, 0)");
  int updates = 0;
  for (const std::string place : {"named", "pg_default", "named"}) {
    for (const int n : {0, 1, 2}) {
      EXPECT_EQ(Sql(n, "UPDATE t SET v = v + 1 WHERE id = 1"), "UPDATE 1");
      EXPECT_EQ(Sql(n, "SELECT v FROM t WHERE id = 1"), std::to_string(++updates));
    }
    EXPECT_EQ(Sql(0, "ALTER TABLE t SET TABLESPACE " + place), "ALTER TABLE");
  }
  // Clearing what it has left behind spares the place to which it has returned.
  EXPECT_TRUE(Convergence(&scheduler_, &cluster_).WaitForDroppedRows().empty());
  EXPECT_EQ(Sql(1, "SELECT v FROM t"), "9");
}

TEST_F(MovedTablesWithHistory, CanBeReadInThePast) {
  Sql(0, "INSERT INTO t VALUES (1, 1)");
  Wait(10 * kNsPerSecond);
  Sql(0, "ALTER TABLE t SET TABLESPACE named");
  Sql(0, "UPDATE t SET v = 2");
  EXPECT_EQ(Sql(1, "SELECT v FROM t"), "2");
  EXPECT_EQ(Sql(1, "SELECT v FROM t AS OF SYSTEM TIME '-5s'"), "1");
}

TEST_F(MovedTables, GiveNoNumberTwice) {
  const std::string next = "SELECT nextval('t_id_seq')";
  std::set<int> given;
  const auto take = [&given](const std::string& number) {
    EXPECT_TRUE(given.insert(std::stoi(number)).second) << number;
  };
  for (const std::string end : {"ROLLBACK", "COMMIT"}) {
    for (int i = 0; i < 20; ++i) take(Sql(1, next));
    Sql(0, "BEGIN");
    EXPECT_EQ(Sql(0, "ALTER TABLE t SET TABLESPACE named"), "ALTER TABLE");
    const std::string own = Sql(0, next);
    if (end == "COMMIT") take(own);
    // More than any node has taken ahead.
    const auto waiting = Start(2, "SELECT max(nextval('t_id_seq')) FROM generate_series(1, 100)");
    Wait(kNsPerSecond);
    EXPECT_EQ(*waiting, "");
    EXPECT_EQ(Sql(0, end), end);
    while (waiting->empty()) scheduler_.RunNext();
    const int last = std::stoi(*waiting);
    for (int number = last - 99; number <= last; ++number) take(std::to_string(number));
    for (const int n : {0, 1, 2}) take(Sql(n, next));
  }
}

TEST_F(MovedTables, ADeadlockThroughTheSequenceIsFound) {
  Sql(0, "CREATE TABLE u AS SELECT 0 v");
  const std::string update = "UPDATE u SET v = v + 1";
  for (const int n : {0, 1}) Sql(n, "BEGIN ISOLATION LEVEL READ COMMITTED");
  EXPECT_EQ(Sql(0, "ALTER TABLE t SET TABLESPACE named"), "ALTER TABLE");
  EXPECT_EQ(Sql(1, update), "UPDATE 1");
  const auto writer = Start(1, "SELECT nextval('t_id_seq')");
  const auto mover = Start(0, update);
  Wait(10 * kNsPerSecond);
  // The victim is replayed, and then waits for the other one.
  ASSERT_NE(writer->empty(), mover->empty()) << *writer << ", " << *mover;
  Sql(writer->empty() ? 0 : 1, "COMMIT");
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(*writer, "1");
  EXPECT_EQ(*mover, "UPDATE 1");
}

}  // namespace
}  // namespace steno::sim
