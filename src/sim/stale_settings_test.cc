// A node that cannot read the cluster settings must not remove history: it may have missed a
// protected time, a longer TTL or a backup.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/operator.h"
#include "sim/three_nodes_test_util.h"
#include "sim/workload.h"
#include "sql/services/dropped_rows.h"

namespace steno::sim {
namespace {

using StaleSettings = ThreeNodesTest;

TEST_F(StaleSettings, StopGarbageCollectionUntilTheyAreReadAgain) {
  Wait(5 * kNsPerSecond);
  const int isolated = Follower();
  server::Node& node = cluster_.node(isolated);
  for (const int other : cluster_.members()) {
    if (other == isolated) continue;
    network_.Cut(SimCluster::id(isolated), SimCluster::id(other));
    network_.Cut(SimCluster::id(other), SimCluster::id(isolated));
  }
  // Any read lease has expired after this.
  Wait(10 * kNsPerSecond);
  const kv::Timestamp missed = node.clock().Now();
  Wait(60 * kNsPerSecond);
  EXPECT_LT(node.store().CollectableUpTo(), missed);

  const kv::Timestamp reconnected = node.clock().Now();
  network_.MendAll();
  Wait(15 * kNsPerSecond);
  EXPECT_GT(node.store().CollectableUpTo(), reconnected);
}

TEST_F(StaleSettings, AreNotShownAsTheirDefaults) {
  const std::string current = "SELECT current_setting('steno.gc_ttl')";
  Sql(0, "ALTER SYSTEM SET steno.gc_ttl = '2min'");
  cluster_.CrashAll();
  cluster_.Restart(0);
  EXPECT_EQ(Sql(0, current), "this node has not read the cluster's settings yet");
  EXPECT_EQ(Sql(0, "SELECT current_setting('TimeZone')"), "UTC");
  for (const int n : {1, 2}) cluster_.Restart(n);
  Wait(15 * kNsPerSecond);
  EXPECT_EQ(Sql(0, current), "2min");
}

// Read-only transactions fail until Repair is called, because they read below the GC threshold.
class FailingReadsDb final : public kv::Db {
 public:
  explicit FailingReadsDb(kv::Db* db) : db_(db) {}
  void Repair() { fails_ = false; }

  std::unique_ptr<kv::Txn> Begin(kv::TxnOptions options) override {
    if (fails_ && options.read_only) options.as_of = kv::Timestamp(1);
    return db_->Begin(std::move(options));
  }
  Task<kv::KvResult<int64_t>> AllocateIds(std::string counter, int64_t count) override {
    return db_->AllocateIds(std::move(counter), count);
  }
  Task<kv::KvResult<std::vector<kv::RangeInfo>>> Ranges(kv::Span span) override {
    return db_->Ranges(std::move(span));
  }
  Task<kv::KvResult<bool>> SplitAt(kv::Key key) override { return db_->SplitAt(std::move(key)); }
  void RaiseCommitFloor(kv::Timestamp ts) override { db_->RaiseCommitFloor(ts); }
  kv::Timestamp Now() override { return db_->Now(); }
  kv::Timestamp RetentionHorizon(int64_t age_us) override { return db_->RetentionHorizon(age_us); }

 private:
  kv::Db* const db_;
  bool fails_ = true;
};

Task<void> DropWhileReadsFail(SimCluster* cluster) {
  constexpr uint64_t kTable = 150;
  FailingReadsDb db(cluster->node(0).db());
  const bool written = co_await WriteRows(&db, kTable, 3, [](int) { return std::string("row"); });
  EXPECT_TRUE(written);
  TaskScope scope;
  const sql::DroppedRows dropped(&db, co_await CurrentExecutor{}, &scope, {.delay_ns = 0});
  dropped.ClearLater({WorkloadSpan(kTable)});
  dropped.ClearNow({WorkloadSpan(kTable)});
  co_await Sleep(20 * kNsPerSecond);
  EXPECT_EQ(CountVersions(cluster->engine(0), WorkloadSpan(kTable)), 3);

  db.Repair();
  co_await Sleep(20 * kNsPerSecond);
  EXPECT_EQ(CountVersions(cluster->engine(0), WorkloadSpan(kTable)), 0);
}

TEST_F(StaleSettings, KeepDroppedRowsThatABackupMayNeed) {
  Wait(10 * kNsPerSecond);  // for the first pass of the garbage collector
  Run(0, DropWhileReadsFail(&cluster_));
}

}  // namespace
}  // namespace steno::sim
