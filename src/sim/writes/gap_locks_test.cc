// Gap locks save the round trips of a run of inserts, and change nothing that clients see (ADR 34).
#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "sim/writes/remote_writes_test_util.h"

namespace steno::sim {
namespace {

// Each test begins while a transaction has inserted (5, 1) with a gap, and (5, 2) inside it.
class RunOfInserts : public RemoteWrites, public testing::WithParamInterface<const char*> {
 protected:
  RunOfInserts() {
    Sql(near_, "CREATE TABLE l (id int, n int, PRIMARY KEY (id, n))");
    Sql(near_, "INSERT INTO l VALUES (7, 3)");
    Sql(far_, "BEGIN; " + Insert(1, 1) + Insert(1, 2) + Insert(1, 3) + "COMMIT");
    Begin(far_);
    EXPECT_EQ(Sql(far_, Insert(5, 1)), kInserted);
    EXPECT_EQ(TripsOf(far_, Insert(5, 2), kInserted), 0);
  }

  static std::string Insert(int id, int n) {
    return absl::StrCat("INSERT INTO l VALUES (", id, ", ", n, ");");
  }
  void Begin(int node) { Sql(node, absl::StrCat("BEGIN ISOLATION LEVEL ", GetParam())); }
  void ExpectWaitForDuplicate(const std::string& statement) {
    const Pending other = Start(near_, statement);
    Wait(10 * kTripNs);
    EXPECT_EQ(*other, "");
    EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
    EXPECT_EQ(Await(other), "23505");
  }

  static constexpr char kInserted[] = "INSERT 0 1";
  const int near_ = Leaseholder();
  const int far_ = Follower();
};

TEST_P(RunOfInserts, TakesOneRoundTripInAnyOrder) {
  for (const int n : {9, 0, 4}) EXPECT_EQ(TripsOf(far_, Insert(5, n), kInserted), 0);
  EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
  EXPECT_EQ(Sql(near_, "SELECT count(*) FROM l WHERE id = 5"), "5|SELECT 1");
}

TEST_P(RunOfInserts, MeetsItsOwnRow) {
  EXPECT_EQ(Sql(far_, Insert(5, 2)), "23505");
}

TEST_P(RunOfInserts, MeetsAStoredRow) {
  for (const int n : {1, 2}) EXPECT_EQ(Sql(far_, Insert(7, n)), kInserted);
  EXPECT_EQ(Sql(far_, Insert(7, 3)), "23505");
}

TEST_P(RunOfInserts, MakesALockOfAUsedKeyWait) {
  Begin(near_);
  ExpectWaitForDuplicate(Insert(5, 2));
}

// A single INSERT commits without asking for its lock.
TEST_P(RunOfInserts, MakesACommitOfAUsedKeyWait) {
  ExpectWaitForDuplicate(Insert(5, 2));
}

// A gateway that has not used the table checks the key apart from the commit.
TEST_P(RunOfInserts, MakesACheckOfAUsedKeyWait) {
  Sql(far_, "COMMIT");
  Sql(far_, "ALTER TABLE l SPLIT AT VALUES (8)");
  Begin(far_);
  Sql(far_, Insert(9, 1) + Insert(9, 2));
  EXPECT_EQ(TripsOf(far_, Insert(9, 3), kInserted), 0);
  const Pending other = Start(3 - near_ - far_, Insert(9, 3));
  Wait(30 * kTripNs);
  EXPECT_EQ(*other, "");
  EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
  EXPECT_EQ(Await(other), "23505");
}

TEST_P(RunOfInserts, KeepsItsLocksBeyondTheLifeOfTheGap) {
  Wait(10 * kNsPerSecond);
  ExpectWaitForDuplicate(Insert(5, 2));
}

TEST_P(RunOfInserts, LetsOthersTakeAnUnusedKey) {
  EXPECT_LE(TripsOf(near_, Insert(5, 3), kInserted), 2);
  EXPECT_EQ(Sql(far_, Insert(5, 3)), "23505");
}

TEST_P(RunOfInserts, WaitsForAnEarlierLock) {
  Begin(near_);
  Sql(near_, Insert(9, 2));
  EXPECT_EQ(Sql(far_, Insert(9, 1)), kInserted);
  const Pending own = Start(far_, Insert(9, 2));
  Wait(10 * kTripNs);
  EXPECT_EQ(*own, "");
  Sql(near_, "ROLLBACK");
  EXPECT_EQ(Await(own), kInserted);
}

TEST_P(RunOfInserts, ReleasesWhatASavepointUndoes) {
  Sql(far_, "SAVEPOINT s;" + Insert(5, 3) + Insert(5, 4) + "ROLLBACK TO s;" + Insert(5, 4));
  EXPECT_LE(TripsOf(near_, "BEGIN;" + Insert(5, 3), kInserted), 2);
  Sql(near_, "ROLLBACK");
  ExpectWaitForDuplicate(Insert(5, 4));
}

TEST_P(RunOfInserts, DoesNotPushAnOlderInsertOfAnotherKey) {
  Sql(far_, "COMMIT");
  Sql(near_, "SET steno.reservation_timeout = 0");
  Begin(near_);
  Sql(near_, "SELECT n FROM c WHERE id = 2");
  // The steps overlap, because a transaction keeps its timestamp for three round trips only.
  const Pending update = Start(near_, "UPDATE c SET n = 1 WHERE id = 2", /*client=*/2);
  Begin(far_);
  Sql(far_, Insert(9, 1));
  EXPECT_EQ(TripsOf(far_, Insert(9, 2), kInserted), 0);
  const Pending commit = Start(far_, "COMMIT");
  Wait(kTripNs);
  EXPECT_EQ(*update, "UPDATE 1");
  EXPECT_EQ(Sql(near_, Insert(9, 3) + "COMMIT"), "COMMIT");
  EXPECT_EQ(Await(commit), "COMMIT");
}

// At SERIALIZABLE, the undone insert has read that the key is absent, as it would without a gap.
TEST_P(RunOfInserts, LetsAnotherTakeAReleasedKey) {
  Sql(far_, "SAVEPOINT s;" + Insert(5, 3) + "ROLLBACK TO s");
  EXPECT_EQ(Sql(near_, Insert(5, 3)), kInserted);
  Wait(10 * kTripNs);
  EXPECT_EQ(Sql(far_, "COMMIT"), GetParam() == std::string("SERIALIZABLE") ? "40001" : "COMMIT");
}

TEST_P(RunOfInserts, LoadsKeysThatItHasUsedAndReleased) {
  Sql(far_, "CREATE TABLE m (id int, n int, PRIMARY KEY (id, n)); SAVEPOINT s");
  for (int n = 1; n <= 5; ++n) Sql(far_, absl::StrCat("INSERT INTO m VALUES (1, ", n, ")"));
  Sql(far_, "ROLLBACK TO s; RELEASE s; INSERT INTO m SELECT 1, generate_series(1, 3000)");
  EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
}

TEST_P(RunOfInserts, StopsAskingForGapsAfterARecall) {
  Sql(near_, Insert(5, 9));
  Sql(far_, Insert(9, 1));
  EXPECT_EQ(TripsOf(far_, Insert(9, 2), kInserted), 1);
  for (int n = 3; n < 20; ++n) Sql(far_, Insert(9, n));
  EXPECT_EQ(TripsOf(far_, Insert(9, 20), kInserted), 0);
}

TEST_P(RunOfInserts, TakesPartInDeadlockDetection) {
  Begin(near_);
  Sql(near_, Insert(9, 1));
  const Pending own = Start(far_, Insert(9, 1));
  Wait(2 * kTripNs);
  // The server retries the victim, which then waits for the other's rows.
  const Pending victim = Start(near_, Insert(5, 2));
  Wait(10 * kTripNs);
  ASSERT_EQ(*own, kInserted);
  EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
  EXPECT_NE(Await(victim), kInserted);
}

TEST_P(RunOfInserts, NoticesAnOutdatedPlan) {
  Sql(far_, "COMMIT");
  Sql(near_, "CREATE VIEW v AS SELECT 1 AS n");
  Sql(far_, "PREPARE p AS INSERT INTO l VALUES (9, (SELECT n FROM v)) RETURNING n");
  Begin(far_);
  EXPECT_EQ(Sql(far_, "EXECUTE p"), "1|INSERT 0 1");
  Sql(far_, "ROLLBACK");
  Sql(near_, "CREATE OR REPLACE VIEW v AS SELECT 2 AS n");
  Begin(far_);
  Sql(far_, Insert(9, 0));
  EXPECT_EQ(Sql(far_, "EXECUTE p"), "2|INSERT 0 1");
  EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
}

TEST_P(RunOfInserts, ReplansAnOutdatedStatementAfterASavepoint) {
  Sql(far_, "PREPARE p AS DELETE FROM l WHERE id = 8 AND n = 8; EXECUTE p; COMMIT");
  Sql(near_, "ALTER TABLE l ADD added int");
  Begin(far_);
  Sql(far_, "SAVEPOINT s;" + Insert(9, 1) + Insert(9, 2));
  EXPECT_EQ(TripsOf(far_, Insert(9, 3), kInserted), 0);
  EXPECT_EQ(Sql(far_, "EXECUTE p"), "DELETE 0");
  EXPECT_EQ(Sql(far_, "COMMIT"), "COMMIT");
}

TEST_P(RunOfInserts, ObeysLockTimeoutDuringARecall) {
  cluster_.Crash(far_, CrashKind::kProcess);
  Begin(near_);
  Sql(near_, "SET LOCAL lock_timeout = 200; SAVEPOINT s");
  EXPECT_LE(TripsOf(near_, Insert(5, 2), "55P03") * kTripNs, 500 * kNsPerMs);
  EXPECT_EQ(Sql(near_, "ROLLBACK TO s;" + Insert(9, 1)), kInserted);
}

TEST_P(RunOfInserts, EndsWithItsGateway) {
  cluster_.Crash(far_, CrashKind::kProcess);
  EXPECT_LE(TripsOf(near_, Insert(5, 2), kInserted) * kTripNs, 6 * kNsPerSecond);
}

INSTANTIATE_TEST_SUITE_P(Levels, RunOfInserts, testing::Values("SERIALIZABLE", "REPEATABLE READ"));

}  // namespace
}  // namespace steno::sim
