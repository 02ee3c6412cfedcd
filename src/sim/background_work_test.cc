// Index builds and low-priority sessions on busy nodes, and what makes a node busy.
#include <gtest/gtest.h>

#include <string>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class BackgroundWork : public ThreeNodesTest {
 protected:
  // A step of an index build then has room for about 2,000 entries, in chunks of 160 bytes.
  static constexpr int64_t kTinySpillBuffer = 640;

  explicit BackgroundWork(uint64_t sst_bytes_min = 1 << 20, int64_t spill_buffer = 4 << 20)
      : ThreeNodesTest({.tuning = {.sizes = {.scan_rows = 50},
                                   .apply_here_bytes_max = 1000,
                                   .sst_bytes_min = sst_bytes_min,
                                   .busy_rate = 0},
                        .thresholds = {.memory_bytes = spill_buffer},
                        .segment_bytes = 1 << 20}) {}

  void CreateRows(int rows) {
    ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY, v int)"), "CREATE TABLE");
    const std::string count = std::to_string(rows);
    ASSERT_EQ(Sql(0, "INSERT INTO t SELECT i, i * 7919 % 100003 FROM generate_series(1, " + count +
                         ") i"),
              "INSERT 0 " + count);
  }
  // Returns how long the query pauses on a node whose budget is overdrawn.
  int64_t PausedNs(int n, const std::string& query) {
    server::Admission& admission = cluster_.node(n).front().admission();
    admission.ChargeComputing(kNsPerSecond, cluster_.clock(n).MonotonicNs());
    const int64_t before_ns = admission.paused_ns();
    EXPECT_EQ(Sql(n, query), "10");
    return admission.paused_ns() - before_ns;
  }
  void ExpectValidIndex(int n) {
    EXPECT_EQ(Sql(n, "SELECT indisvalid FROM pg_index WHERE indexrelid = 'i'::regclass"), "t");
    EXPECT_EQ(Sql(n, "CHECK TABLE t"), "CHECK");
  }
};

TEST_F(BackgroundWork, OnlyALowPriorityTransactionWithoutLocksPauses) {
  CreateRows(10);
  const int n = Leaseholder();
  const std::string query = "SELECT count(*) FROM t";
  EXPECT_EQ(PausedNs(n, query), 0);
  ASSERT_EQ(Sql(n, "SET steno.priority = low"), "SET");
  EXPECT_GT(PausedNs(n, query), 0);
  EXPECT_GT(PausedNs(n, "SELECT count(*) FROM generate_series(1, 10)"), 0);
  ASSERT_EQ(Sql(n, "BEGIN"), "BEGIN");
  ASSERT_EQ(Sql(n, "UPDATE t SET v = 0 WHERE id = 1"), "UPDATE 1");
  EXPECT_EQ(PausedNs(n, query), 0);
  EXPECT_EQ(Sql(n, "COMMIT"), "COMMIT");
}

TEST_F(BackgroundWork, TheSmallReadsOfAPacedStatementFindAllRows) {
  CreateRows(600);
  const int n = Follower();
  ASSERT_EQ(Sql(n, "ALTER TABLE t ADD w int DEFAULT 1"), "ALTER TABLE");
  ASSERT_EQ(Sql(n, "CREATE INDEX i ON t (v)"), "CREATE INDEX");
  ASSERT_EQ(Sql(n, "ALTER TABLE t SPLIT AT VALUES (200), (400)"), "ALTER TABLE");
  ASSERT_EQ(Sql(n, "SET steno.priority = low"), "SET");
  ASSERT_EQ(Sql(n, "SET steno.pushdown = on"), "SET");
  EXPECT_EQ(Sql(n, "SELECT sum(id) FROM t"), "180300");
  for (const std::string method : {"seqscan", "hashjoin", "mergejoin"}) {
    ASSERT_EQ(Sql(n, "SET enable_" + method + " = off"), "SET");
  }
  EXPECT_EQ(Sql(n, "SELECT sum(id * w) FROM t WHERE v >= 0"), "180300");
  EXPECT_EQ(Sql(n, "SELECT sum(id * w) FROM generate_series(1, 700) g JOIN t ON id = g"), "180300");
  EXPECT_EQ(Sql(n, "SELECT sum(b.id * b.w) FROM t a JOIN t b ON b.v = a.v"), "180300");
}

TEST_F(BackgroundWork, EntriesThatAreNotIngestedGoInPieces) {
  CreateRows(1000);
  const uint64_t before = cluster_.Status(Leaseholder())->last_index;
  ASSERT_EQ(Sql(Follower(), "CREATE INDEX CONCURRENTLY i ON t (v)"), "CREATE INDEX");
  EXPECT_GT(cluster_.Status(Leaseholder())->last_index - before, 25U);
  ExpectValidIndex(0);
}

class BusyNode : public ThreeNodesTest {
 protected:
  // Returns whether a node is busy after it has sent, or else served, many such requests.
  bool IsBusyAfter(const kv::Request& request, bool is_sent) {
    server::StoreFront& front = cluster_.node(0).front();
    Wait(kNsPerSecond);
    front.admission().IsBusy(cluster_.clock(0).MonotonicNs());  // begins a new window
    kv::BatchRequest batch;
    batch.range = kv::RangeId(999);  // the store refuses it
    batch.requests.push_back(request);
    for (int i = 0; i < 500; ++i) {
      if (is_sent) {
        front.NoteSent(batch);
      } else {
        front.Execute(batch, [](const kv::BatchResponse&) {});
      }
    }
    Wait(kNsPerSecond);
    return front.admission().IsBusy(cluster_.clock(0).MonotonicNs());
  }
};

TEST_F(BusyNode, RefreshesDoNotMakeANodeBusy) {
  for (const bool is_sent : {false, true}) {
    EXPECT_TRUE(IsBusyAfter(kv::GetRequest(), is_sent)) << is_sent;
    EXPECT_FALSE(IsBusyAfter(kv::RefreshRequest(), is_sent)) << is_sent;
  }
}

class SpilledIndexBuild : public BackgroundWork {
 protected:
  SpilledIndexBuild() : BackgroundWork(/*sst_bytes_min=*/1, kTinySpillBuffer) {}
};

TEST_F(SpilledIndexBuild, IngestsAllEntries) {
  CreateRows(600);
  const int n = Leaseholder();
  const uint64_t before = cluster_.Status(n)->last_index;
  ASSERT_EQ(Sql(n, "CREATE UNIQUE INDEX CONCURRENTLY i ON t (v)"), "CREATE INDEX");
  const uint64_t ssts = cluster_.engine(n).Stats().ssts;
  EXPECT_GT(ssts, 75U);
  EXPECT_LT(cluster_.Status(n)->last_index - before - ssts, 20U);
  ExpectValidIndex(n);
}

TEST_F(SpilledIndexBuild, ReportsADuplicateInAnotherRun) {
  CreateRows(600);
  ASSERT_EQ(Sql(0, "INSERT INTO t SELECT 601, v FROM t WHERE id = 1"), "INSERT 0 1");
  EXPECT_EQ(Sql(0, "CREATE UNIQUE INDEX CONCURRENTLY i ON t (v)"),
            "could not create unique index \"i\"");
}

TEST_F(SpilledIndexBuild, IsResumedAfterACrashAmidItsWrites) {
  CreateRows(3000);
  const int builder = Follower();
  const int other = Leaseholder();
  const auto built = Start(builder, "CREATE INDEX CONCURRENTLY i ON t (v)");
  while (built->empty() && cluster_.engine(other).Stats().ssts < 30) scheduler_.RunNext();
  ASSERT_EQ(*built, "");
  cluster_.Crash(builder, CrashKind::kProcess);
  ASSERT_EQ(Sql(other, "UPDATE t SET v = -v WHERE id % 100 = 0"), "UPDATE 30");
  ASSERT_EQ(Sql(other, "DELETE FROM t WHERE id % 100 = 1"), "DELETE 30");
  Wait(60 * kNsPerSecond);
  ExpectValidIndex(other);
}

}  // namespace
}  // namespace steno::sim
