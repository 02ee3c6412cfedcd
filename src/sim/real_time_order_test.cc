// Without steno.strict, what begins after an acknowledgement is ordered after it.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class RealTimeOrderTest : public ThreeNodesTest {
 protected:
  RealTimeOrderTest() : fast_(Leaseholder()), slow_((fast_ + 1) % 3) {
    Sql(fast_, "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)");
    cluster_.clock(fast_).SetSkewUs(100'000);
    // For five seconds after their start, the others keep to the fast clock by themselves.
    Wait(7 * kNsPerSecond);
  }

  // Returns how long the update took.
  int64_t ExpectOrderedUpdate(const std::string& level) {
    Sql(fast_, "BEGIN ISOLATION LEVEL " + level);
    EXPECT_EQ(Sql(fast_, "UPDATE t SET n = n + 1 WHERE id = 1"), "UPDATE 1");
    const kv::Timestamp written = cluster_.node(fast_).clock().Latest();
    const int64_t began_ns = scheduler_.now_ns();
    EXPECT_EQ(Sql(fast_, "COMMIT"), "COMMIT");
    // The estimate may be late by the jitter of the pings.
    EXPECT_GT(cluster_.node(slow_).clock().Now().Plus(3'000), written) << level;
    return scheduler_.now_ns() - began_ns;
  }

  const int fast_;
  const int slow_;
};

TEST_F(RealTimeOrderTest, LaggingNodesAreAskedInsteadOfWaitedFor) {
  for (const char* level : {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"}) {
    for (int i = 0; i < 5; ++i) {
      EXPECT_LT(ExpectOrderedUpdate(level), 30 * kNsPerMs);
      Wait(70 * kNsPerMs);
    }
  }
}

// The fast node's estimate of the other clock is now too high, or it has none.
TEST_F(RealTimeOrderTest, HoldsRightAfterAClockHasSteppedBack) {
  cluster_.clock(fast_).SetSkewUs(0);
  Wait(7 * kNsPerSecond);
  cluster_.clock(slow_).SetSkewUs(-200'000);
  for (int i = 0; i < 12; ++i) {
    ExpectOrderedUpdate("SERIALIZABLE");
    Wait(100 * kNsPerMs);
  }
}

TEST_F(RealTimeOrderTest, HoldsRightAfterANodeHasReturned) {
  for (const int n : cluster_.members()) {
    network_.Cut(SimCluster::id(n), SimCluster::id(slow_));
    network_.Cut(SimCluster::id(slow_), SimCluster::id(n));
  }
  Wait(7 * kNsPerSecond);
  network_.MendAll();
  for (int i = 0; i < 12; ++i) {
    ExpectOrderedUpdate("SERIALIZABLE");
    Wait(100 * kNsPerMs);
  }
}

TEST_F(RealTimeOrderTest, ANodeThatIsDownDelaysNothing) {
  cluster_.Crash(3 - fast_ - slow_, CrashKind::kProcess);
  Wait(7 * kNsPerSecond);
  EXPECT_LT(ExpectOrderedUpdate("SERIALIZABLE"), 30 * kNsPerMs);
}

}  // namespace
}  // namespace steno::sim
