// An UPDATE or DELETE of more rows than a transaction locks.
#include <gtest/gtest.h>

#include <string>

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

}  // namespace
}  // namespace steno::sim
