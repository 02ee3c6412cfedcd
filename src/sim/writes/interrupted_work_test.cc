// Work outside a session's transaction, while the cluster stalls for a few seconds.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "sim/three_nodes_test_util.h"
#include "sql/services/interrupt/await_apart.h"

namespace steno::sim {
namespace {

class ShortStall : public ThreeNodesTest {
 protected:
  // Holds back all messages for that long, and then waits for the statement.
  std::string StallFor(int64_t ns, const std::shared_ptr<std::string>& result) {
    for (int n = 0; n < 3; ++n) network_.Clog(SimCluster::id(n));
    Wait(ns);
    network_.UnclogAll();
    while (result->empty()) scheduler_.RunNext();
    return *result;
  }
};

TEST_F(ShortStall, ACancelledStatementRemovesItsSlot) {
  const int n = Follower();
  Sql(2, "CREATE TABLE t (id int PRIMARY KEY)");
  Sql(2, "BEGIN; INSERT INTO t VALUES (1)");
  const auto created = Start(n, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
  Wait(kNsPerSecond);
  ASSERT_EQ(*created, "");
  cluster_.gateway(n, 1).sql->Cancel();
  EXPECT_EQ(StallFor(3 * kNsPerSecond / 2, created), "canceling statement due to user request");
  Wait(2 * kNsPerSecond);
  EXPECT_EQ(Sql(n, "SELECT count(*) FROM pg_replication_slots"), "0");
}

TEST_F(ShortStall, ACancelledStatementDoesNotRetryItsCommit) {
  const int n = Leaseholder();
  ASSERT_EQ(Sql(n, "CREATE SEQUENCE s"), "CREATE SEQUENCE");
  ASSERT_EQ(Sql(n, "SELECT setval('s', 1)"), "1");
  network_.Clog(SimCluster::id(n));
  const auto put = Start(n, "SELECT setval('s', 2)");
  Wait(kNsPerSecond / 10);
  cluster_.gateway(n, 1).sql->Cancel();
  Wait(sql::kWriteGraceNs - sql::kGraceNs / 2);
  ASSERT_EQ(*put, "");
  Wait(sql::kGraceNs);
  EXPECT_THAT(*put, testing::HasSubstr("outcome of the transaction is unknown"));
}

TEST_F(ShortStall, ASessionTakesALockAgainWhoseReleaseIsQueued) {
  const int n = Follower();
  EXPECT_EQ(Sql(n, "SELECT count(pg_advisory_lock(i)) FROM generate_series(1, 500) i"), "500");
  const auto unlocked = Start(n, "SELECT 1 FROM pg_advisory_unlock_all()");
  EXPECT_EQ(StallFor(31 * kNsPerSecond / 10, unlocked), "1");
  EXPECT_EQ(Sql(n, "SELECT pg_try_advisory_lock(499)"), "t");
  // It has not waited for the releases that were ahead of this one.
  EXPECT_EQ(Sql(2, "SELECT pg_try_advisory_xact_lock(498)"), "f");
  Wait(20 * kNsPerSecond);
  EXPECT_EQ(Sql(2, "SELECT pg_try_advisory_xact_lock(498)"), "t");
  EXPECT_EQ(Sql(2, "SELECT pg_try_advisory_xact_lock(499)"), "f");
}

}  // namespace
}  // namespace steno::sim
