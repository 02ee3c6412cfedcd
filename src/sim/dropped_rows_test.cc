// Dropped rows stay while a slot or a historical read may need them.
#include "sql/services/dropped_rows.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "sim/operator.h"
#include "sim/three_nodes_test_util.h"
#include "sim/workload.h"

namespace steno::sim {
namespace {

using SlowDrops = ThreeNodesTest;

Task<void> ProtectATimeDuringTheCommit(SimCluster* cluster) {
  constexpr uint64_t kTable = 150;
  kv::Db* const db = cluster->node(0).db();
  const bool written = co_await WriteRows(db, kTable, 3, [](int) { return std::string("row"); });
  EXPECT_TRUE(written);
  kv::Timestamp protected_time;
  const sql::DroppedRowsOptions options = {
      .delay_ns = 0, .collect_every_ns = kNsPerSecond, .keeps = [&](kv::Timestamp dropped_at) {
        return dropped_at > protected_time;
      }};
  TaskScope scope;
  const sql::DroppedRows dropped(db, co_await CurrentExecutor{}, &scope, options);
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "drop"});
  dropped.Record({WorkloadSpan(kTable)}, txn.get());
  co_await Sleep(kNsPerSecond);
  protected_time = db->Now();
  db->RaiseCommitFloor(protected_time.Next());
  const auto committed = co_await txn->Commit();
  EXPECT_TRUE(committed.has_value());
  co_await Sleep(5 * kNsPerSecond);
  EXPECT_EQ(CountVersions(cluster->engine(0), WorkloadSpan(kTable)), 3);

  protected_time = db->Now();
  co_await Sleep(5 * kNsPerSecond);
  EXPECT_EQ(CountVersions(cluster->engine(0), WorkloadSpan(kTable)), 0);
}

TEST_F(SlowDrops, CountFromTheirCommit) {
  Wait(10 * kNsPerSecond);  // for the first pass of the garbage collector
  Run(0, ProtectATimeDuringTheCommit(&cluster_));
}

}  // namespace
}  // namespace steno::sim
