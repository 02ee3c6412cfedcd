// A node keeps no statistics for each table that it has ever seen.
#include <gtest/gtest.h>

#include <string>

#include "sim/three_nodes_test_util.h"
#include "sql/services/statistics.h"

namespace steno::sim {
namespace {

using TableChurn = ThreeNodesTest;

Task<void> PlanDroppedTables(kv::Db* db, sql::DescriptorId live) {
  TaskScope scope;
  sql::Statistics statistics(db, co_await CurrentExecutor{}, &scope, nullptr);
  for (sql::DescriptorId table = live; table < live + 100; ++table) {
    statistics.Find(kv::keys::InDefaultTablespace(table));
    co_await Sleep(200 * kNsPerMs);
  }
  EXPECT_LT(statistics.Activity().size(), 40U);
  EXPECT_TRUE(statistics.Activity().contains(live));
}

TEST_F(TableChurn, LeavesNoStatisticsBehind) {
  Sql(0, "CREATE TABLE t (id int)");
  Run(0, PlanDroppedTables(cluster_.node(0).db(), std::stoul(Sql(0, "SELECT 't'::regclass::oid"))));
}

}  // namespace
}  // namespace steno::sim
