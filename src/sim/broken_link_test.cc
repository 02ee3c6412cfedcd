// A gateway that cannot reach the leaseholder serves through a third node, or says that it cannot.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class BrokenLink : public ThreeNodesTest {
 protected:
  BrokenLink() : ThreeNodesTest({.tuning = {}}) {
    Sql(0, "CREATE TABLE t AS SELECT 0 AS n");
    Wait(5 * kNsPerSecond);
    leaseholder_ = Leaseholder();
    gateway_ = (leaseholder_ + 1) % cluster_.size();
  }

  void Cut(int from, int to) { network_.Cut(SimCluster::id(from), SimCluster::id(to)); }
  void CutBothWays() {
    Cut(gateway_, leaseholder_);
    Cut(leaseholder_, gateway_);
  }
  void ExpectAllNodesServe(size_t detours) {
    Wait(15 * kNsPerSecond);
    for (const int n : cluster_.members()) {
      EXPECT_EQ(Sql(n, "UPDATE t SET n = n + 1"), "UPDATE 1") << n;
      EXPECT_TRUE(cluster_.node(n).CheckHealth().ok()) << n;
    }
    EXPECT_EQ(cluster_.node(gateway_).relayed_peers(), detours);
  }

  int leaseholder_ = 0;
  int gateway_ = 0;
};

TEST_F(BrokenLink, IsBypassedUntilItWorksAgain) {
  CutBothWays();
  ExpectAllNodesServe(1);
  network_.MendAll();
  ExpectAllNodesServe(0);
}

TEST_F(BrokenLink, IsBypassedIfItWorksOneWay) {
  Cut(gateway_, leaseholder_);
  ExpectAllNodesServe(1);
  network_.MendAll();
  Cut(leaseholder_, gateway_);
  ExpectAllNodesServe(1);
}

TEST_F(BrokenLink, IsBypassedAfterARestart) {
  CutBothWays();
  cluster_.Crash(gateway_, CrashKind::kProcess);
  cluster_.Restart(gateway_);
  ExpectAllNodesServe(1);
}

TEST_F(BrokenLink, IsNotAssumedIfANodeStops) {
  cluster_.Crash(leaseholder_, CrashKind::kProcess);
  for (int i = 0; i < 100; ++i) {
    Wait(100 * kNsPerMs);
    ASSERT_EQ(cluster_.node(gateway_).relayed_peers(), 0U);
  }
}

TEST_F(BrokenLink, IsNotAssumedIfANodeReturns) {
  for (int tenths = 0; tenths < 10; ++tenths) {
    cluster_.Crash(gateway_, CrashKind::kProcess);
    Wait(3 * kNsPerSecond + 100 * kNsPerMs * tenths);
    cluster_.Restart(gateway_);
    for (int i = 0; i < 40; ++i) {
      Wait(100 * kNsPerMs);
      for (const int n : cluster_.members()) ASSERT_EQ(cluster_.node(n).relayed_peers(), 0U) << n;
    }
  }
}

// The parameter says whether the leaseholder cannot send, or cannot receive.
class OneWayNode : public BrokenLink, public testing::WithParamInterface<bool> {
 protected:
  // In virtual time.
  static constexpr int64_t kStallNsMax = 5 * kNsPerSecond;

  void CutLeaseholder() {
    for (const int n : cluster_.members()) GetParam() ? Cut(leaseholder_, n) : Cut(n, leaseholder_);
  }
};

TEST_P(OneWayNode, StallsAClientOnceForAllItsRanges) {
  Sql(0, "CREATE TABLE r (id int PRIMARY KEY, n int); INSERT INTO r SELECT generate_series(0, 8)");
  Sql(0, "ALTER TABLE r SPLIT AT VALUES (1), (2), (3), (4), (5), (6), (7), (8)");
  Wait(30 * kNsPerSecond);
  const auto update_each = [this] {
    for (int id = 0; id <= 8; ++id) {
      EXPECT_EQ(Sql(gateway_, "UPDATE r SET n = 1 WHERE id = " + std::to_string(id)), "UPDATE 1");
    }
  };
  update_each();
  CutLeaseholder();
  const int64_t began_ns = scheduler_.now_ns();
  update_each();
  EXPECT_LT(scheduler_.now_ns() - began_ns, kStallNsMax);
  network_.MendAll();
  ExpectAllNodesServe(0);
}

TEST_P(OneWayNode, StallsAForwardedEtcdWriteNoLonger) {
  const auto put = [this] {
    coord::TxnOp txn;
    txn.success.emplace_back(coord::PutOp{.key = "/k", .value = "v"});
    bool done = false;
    cluster_.node(gateway_).coordination().Submit(txn, [&done](const auto& answer) {
      EXPECT_TRUE(answer.has_value());
      done = true;
    });
    while (!done) scheduler_.RunNext();
  };
  put();
  Wait(100 * kNsPerMs);
  CutLeaseholder();
  const int64_t began_ns = scheduler_.now_ns();
  put();
  EXPECT_LT(scheduler_.now_ns() - began_ns, kStallNsMax);
  EXPECT_EQ(Sql(gateway_, "SELECT version FROM steno.kv"), "2");
}

INSTANTIATE_TEST_SUITE_P(Both, OneWayNode, testing::Bool());

}  // namespace
}  // namespace steno::sim
