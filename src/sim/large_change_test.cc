// An UPDATE or DELETE of more rows than a transaction locks.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class LargeChange : public ThreeNodesTest {
 protected:
  LargeChange()
      : ThreeNodesTest(
            {.tuning = {}, .thresholds = {.batch_keys = 1, .locks = 1}, .segment_bytes = 1 << 20}) {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int)");
    Sql(0, "INSERT INTO t SELECT g, 0 FROM generate_series(1, 200) g");
  }
  uint64_t Reads() { return cluster_.Status(Leaseholder())->stats.reads; }
};

TEST_F(LargeChange, ReadsNoRowTwice) {
  const uint64_t before = Reads();
  EXPECT_EQ(Sql(0, "UPDATE t SET n = n + 1"), "UPDATE 200");
  EXPECT_EQ(Sql(0, "DELETE FROM t USING generate_series(1, 2) g WHERE n = g"), "DELETE 200");
  EXPECT_LT(Reads() - before, 100U);
}

TEST_F(LargeChange, LosesNoConcurrentUpdate) {
  int expected = 0;
  for (const std::string level : {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"}) {
    Sql(0, "BEGIN ISOLATION LEVEL " + level);
    EXPECT_EQ(Sql(0, "UPDATE t SET n = n + 1"), "UPDATE 200");
    EXPECT_EQ(Sql(1, "UPDATE t SET n = n + 10 WHERE id = 200"), "UPDATE 1");
    expected += Sql(0, "COMMIT") == "COMMIT" ? 11 : 10;
    EXPECT_EQ(Sql(1, "SELECT n FROM t WHERE id = 200"), std::to_string(expected)) << level;
  }
}

// The table lock of a statement that has been replayed, with a snapshot from before that lock.
class LargeChangeAfterReplay : public ThreeNodesTest {
 protected:
  // Table locks tell sessions apart by their client number, also across nodes.
  std::string Writer(const std::string& text) {
    const auto result = std::make_shared<std::string>();
    Run(1, Ask(cluster_.gateway(1, 2).sql, text, result));
    return *result;
  }
  // Returns the result of COMMIT. A writer changes the last row while `change` waits for the table.
  std::string ChangeBesideWriter(const std::string& level, const std::string& change) {
    Sql(0, "DROP TABLE IF EXISTS t, log");
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, a int, b int)");
    Sql(0, "CREATE TABLE log (id int PRIMARY KEY)");
    Sql(0, "INSERT INTO t SELECT g, 0, 0 FROM generate_series(1, 12000) g");
    Sql(0, "BEGIN ISOLATION LEVEL " + level);
    Sql(0, "SELECT count(*) FROM t");
    Writer("UPDATE t SET a = 1 WHERE id = 11000");
    Writer("BEGIN ISOLATION LEVEL READ COMMITTED");
    Writer("SELECT id FROM t WHERE id = 12000 FOR UPDATE");
    const auto changed = Start(0, change);
    Wait(3 * kNsPerSecond);
    EXPECT_EQ(*changed, "");
    Writer("UPDATE t SET b = 500 WHERE id = 12000");
    EXPECT_EQ(Writer("COMMIT"), "COMMIT");
    while (changed->empty()) scheduler_.RunNext();
    // A read that is later than the snapshot.
    Sql(0, "INSERT INTO log VALUES (1)");
    return Sql(0, "COMMIT");
  }
};

TEST_F(LargeChangeAfterReplay, KeepsWhatWasCommittedBeforeTheLock) {
  constexpr const char* kUpdate = "UPDATE t SET a = a + 1";
  constexpr std::pair<const char*, const char*> kCases[] = {
      {"SERIALIZABLE", kUpdate},
      {"READ COMMITTED", kUpdate},
      {"REPEATABLE READ", kUpdate},
      {"REPEATABLE READ", "DELETE FROM t WHERE b = 0"},
      {"REPEATABLE READ",
       "MERGE INTO t USING (VALUES (1)) v (n) ON true WHEN MATCHED THEN UPDATE SET a = a + n"},
  };
  for (const auto& [level, change] : kCases) {
    SCOPED_TRACE(testing::Message() << level << ": " << change);
    EXPECT_EQ(ChangeBesideWriter(level, change), "COMMIT");
    EXPECT_EQ(Sql(2, "SELECT b FROM t WHERE id = 12000"), "500");
  }
}

}  // namespace
}  // namespace steno::sim
