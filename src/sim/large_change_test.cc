// An UPDATE or DELETE of more rows than a transaction locks.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class LargeChange : public ThreeNodesTest {
 protected:
  explicit LargeChange(int64_t locks = 1, int64_t large_change_rows = sql::kLargeChangeRows)
      : ThreeNodesTest({.tuning = {},
                        .thresholds = {.batch_keys = 1, .locks = locks},
                        .large_change_rows = large_change_rows,
                        .segment_bytes = 1 << 20}) {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int)");
    Sql(0, "INSERT INTO t SELECT g, 0 FROM generate_series(1, 200) g");
  }
  uint64_t Reads() { return cluster_.Status(Leaseholder())->stats.reads; }
};

class LargeChangeWithTableLock : public LargeChange {
 protected:
  LargeChangeWithTableLock() : LargeChange(/*locks=*/1, /*large_change_rows=*/1) {}
};

TEST_F(LargeChangeWithTableLock, ReadsNoRowTwice) {
  Sql(0, "SET default_transaction_isolation = 'read committed'");
  const uint64_t before = Reads();
  EXPECT_EQ(Sql(0, "UPDATE t SET n = n + 1"), "UPDATE 200");
  EXPECT_EQ(Sql(0, "DELETE FROM t USING generate_series(1, 2) g WHERE n = g"), "DELETE 200");
  EXPECT_LT(Reads() - before, 100U);
}

TEST_F(LargeChangeWithTableLock, IsNotTakenByBatchesThatCommitOrRollBack) {
  Sql(0, "SET default_transaction_isolation = 'serializable'");
  for (const std::string end : {"COMMIT", "ROLLBACK"}) {
    EXPECT_EQ(Sql(0,
                  "DO 'BEGIN FOR i IN 1..4 LOOP"
                  " UPDATE t SET n = n + 1 WHERE id > i * 10 AND id < i * 10 + 5;"
                  " ASSERT NOT EXISTS (SELECT FROM pg_locks"
                  "  WHERE mode = ''ExclusiveLock'' AND locktype = ''relation'');" +
                      end + "; END LOOP; END'"),
              "DO");
  }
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

constexpr const char* kAllLevels[] = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"};

// The transaction at node 0 is beyond its limit, and the one at node 1 holds a row.
class BeyondLockLimit : public LargeChange {
 protected:
  BeyondLockLimit() : LargeChange(/*locks=*/10) {}

  void BeginLarge(const std::string& level) {
    Sql(0, "BEGIN ISOLATION LEVEL " + level);
    Sql(0, "SELECT id FROM t WHERE id <= 10 FOR UPDATE");
    Sql(0, "SAVEPOINT s");  // rules out a replay
  }
  std::string Hold(const std::string& mode) {
    Sql(1, "BEGIN ISOLATION LEVEL READ COMMITTED");
    return Sql(1, "SELECT n FROM t WHERE id = 200 FOR " + mode);
  }
  std::string Await(const std::shared_ptr<std::string>& result) {
    while (result->empty()) scheduler_.RunNext();
    return *result;
  }
  std::shared_ptr<std::string> StartWaiting(const std::string& text) {
    auto result = Start(0, text);
    Wait(kNsPerSecond);
    EXPECT_EQ(*result, "");
    return result;
  }
};

TEST_F(BeyondLockLimit, WaitsForRowLocks) {
  constexpr const char* kCases[][3] = {
      {"UPDATE", "UPDATE t SET n = 1 WHERE id = 200", "UPDATE 1"},
      {"SHARE", "UPDATE t SET n = 1 WHERE id > 195", "UPDATE 5"},
      {"KEY SHARE", "DELETE FROM t WHERE id > 195", "DELETE 5"},
      {"KEY SHARE", "UPDATE t SET id = 300 WHERE id = 200", "UPDATE 1"},
      {"SHARE", "INSERT INTO t VALUES (200) ON CONFLICT (id) DO UPDATE SET n = 1", "INSERT 0 1"},
      {"SHARE", "MERGE INTO t USING (VALUES (200)) v (k) ON id = k WHEN MATCHED THEN DELETE",
       "MERGE 1"},
  };
  for (const char* level : kAllLevels) {
    for (const auto& [mode, change, tag] : kCases) {
      SCOPED_TRACE(testing::Message() << level << ": " << change);
      Hold(mode);
      BeginLarge(level);
      const auto changed = StartWaiting(change);
      EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
      EXPECT_EQ(Await(changed), tag);
      Sql(0, "ROLLBACK");
    }
  }
}

TEST_F(BeyondLockLimit, UpdatesWhatTheHolderHasWritten) {
  Hold("UPDATE");
  BeginLarge("READ COMMITTED");
  const auto changed = StartWaiting("UPDATE t SET n = n + 1 WHERE id = 200");
  Sql(1, "UPDATE t SET n = 10 WHERE id = 200");
  EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
  EXPECT_EQ(Await(changed), "UPDATE 1");
  EXPECT_EQ(Sql(0, "COMMIT"), "COMMIT");
  EXPECT_EQ(Sql(2, "SELECT n FROM t WHERE id = 200"), "11");
}

TEST_F(BeyondLockLimit, KeepsTheLockThatCausedARetry) {
  Hold("UPDATE");
  BeginLarge("READ COMMITTED");
  const auto locked = StartWaiting("SELECT max(n) FROM (SELECT n FROM t FOR UPDATE) s");
  Sql(1, "UPDATE t SET n = 10 WHERE id = 200");
  EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
  EXPECT_EQ(Await(locked), "10");
  Wait(kNsPerSecond);
  EXPECT_EQ(Sql(1, "SELECT count(*) FROM (SELECT FROM t WHERE id = 200 FOR SHARE SKIP LOCKED) s"),
            "0");
}

TEST_F(BeyondLockLimit, IgnoresALockOnAnIndexEntry) {
  Sql(0, "CREATE TABLE keyed (id int PRIMARY KEY, u int UNIQUE); INSERT INTO keyed VALUES (1, 1)");
  Sql(1, "BEGIN ISOLATION LEVEL READ COMMITTED");
  EXPECT_EQ(Sql(1, "INSERT INTO keyed VALUES (2, 1) ON CONFLICT (u) DO NOTHING"), "INSERT 0 0");
  BeginLarge("READ COMMITTED");
  EXPECT_EQ(Sql(0, "UPDATE keyed SET u = 5 WHERE id = 1"), "UPDATE 1");
  EXPECT_EQ(Sql(0, "COMMIT"), "COMMIT");
}

TEST_F(BeyondLockLimit, CommitsWithTheFirstAdvisoryLockOfItsNode) {
  BeginLarge("SERIALIZABLE");
  EXPECT_EQ(Sql(0, "UPDATE t SET n = 1 WHERE id > 195"), "UPDATE 5");
  EXPECT_EQ(Sql(0, "SELECT pg_try_advisory_xact_lock(1)"), "t");
  EXPECT_EQ(Sql(0, "COMMIT"), "COMMIT");
}

TEST_F(BeyondLockLimit, EndsItsWaitLikeOthers) {
  constexpr const char* kChange = "UPDATE t SET n = 1 WHERE id > 195";
  Hold("UPDATE");
  BeginLarge("READ COMMITTED");
  Sql(0, "SET LOCAL lock_timeout = 100");
  EXPECT_EQ(Sql(0, kChange), "canceling statement due to lock timeout");
  Sql(0, "ROLLBACK TO s");
  Wait(kNsPerSecond);
  EXPECT_EQ(Sql(2, "SELECT id FROM t WHERE id = 199 FOR UPDATE NOWAIT"), "199");

  auto changed = StartWaiting(kChange);
  cluster_.gateway(0, 1).sql->Cancel();
  EXPECT_EQ(Await(changed), "canceling statement due to user request");
  Sql(0, "ROLLBACK TO s");

  Sql(1, "SAVEPOINT s");
  changed = StartWaiting(kChange);
  const auto other = Start(1, "UPDATE t SET n = 1 WHERE id = 1");
  Wait(5 * kNsPerSecond);
  EXPECT_TRUE(*changed == "deadlock detected" || *other == "deadlock detected");
}

TEST_F(BeyondLockLimit, LocksTheTableWhenItIsRetried) {
  Sql(0, "CREATE TABLE small AS SELECT g AS id, 0 AS n FROM generate_series(1, 2) g");
  Sql(0, "ALTER TABLE small ADD PRIMARY KEY (id)");
  const auto done =
      Start(0,
            "UPDATE t SET n = n + 1 WHERE id <= 8;"
            "UPDATE t SET n = n + 1 WHERE id BETWEEN 9 AND 16;"
            "UPDATE small SET n = n + 1 WHERE id IN (0, 1);"
            "SELECT count(*) FROM pg_sleep(0.5), pg_locks WHERE mode = 'ExclusiveLock'"
            " AND locktype = 'relation'");
  int others = 0;
  while (done->empty()) {
    Wait(kNsPerSecond / 5);
    others += Sql(1, "UPDATE t SET n = n + 10 WHERE id = 16") == "UPDATE 1" ? 1 : 0;
  }
  EXPECT_EQ(*done, "1");
  EXPECT_LT(others, 10);
  EXPECT_EQ(Sql(1, "SELECT n FROM t WHERE id = 16"), std::to_string(10 * others + 1));
}

TEST_F(BeyondLockLimit, KeepsOnlyItsEarlierLocks) {
  for (const char* level : kAllLevels) {
    BeginLarge(level);
    EXPECT_EQ(Sql(0, "DELETE FROM t"), "DELETE 200");
    Wait(kNsPerSecond);
    EXPECT_EQ(Sql(1, "SELECT min(id) FROM (SELECT id FROM t FOR SHARE SKIP LOCKED) free"), "11");
    Sql(0, "ROLLBACK");
  }
}

TEST_F(BeyondLockLimit, CommitsNoChangeOfARowThatWasLockedSince) {
  // The balancing of leases that follows would drop locks.
  Sql(0, "ALTER TABLE t SPLIT AT VALUES (100)");
  Wait(30 * kNsPerSecond);
  constexpr const char* kUpdate = "UPDATE t SET n = 0 WHERE id IN (50, 200)";
  constexpr std::tuple<const char*, const char*, bool> kCases[] = {
      {kUpdate, "SHARE", false},
      {kUpdate, "KEY SHARE", true},
      {"DELETE FROM t WHERE id = 200", "KEY SHARE", false},
  };
  for (const char* level : kAllLevels) {
    for (const auto& [change, mode, commits] : kCases) {
      SCOPED_TRACE(testing::Message() << level << ": " << change << ", " << mode);
      BeginLarge(level);
      Sql(0, change);
      EXPECT_EQ(Hold(mode), "0");
      const std::string outcome = Sql(0, "COMMIT");
      EXPECT_EQ(outcome.starts_with("could not serialize"), !commits) << outcome;
      EXPECT_EQ(Sql(1, "SELECT n FROM t WHERE id = 200"), "0");
      EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
    }
  }
}

TEST_F(BeyondLockLimit, FailsOnlyForHoldersThatHaveSeenTheRow) {
  int n = 0;
  int waits = 0;
  for (int64_t delay_ns = 0; delay_ns < 10'000'000; delay_ns += 250'000) {
    SCOPED_TRACE(delay_ns);
    BeginLarge("REPEATABLE READ");
    Sql(0, "UPDATE t SET n = n + 1 WHERE id = 200");
    Sql(1, "BEGIN ISOLATION LEVEL READ COMMITTED");
    const auto committed = Start(0, "COMMIT");
    Wait(delay_ns);
    const bool overlaps = committed->empty();
    const auto seen = Start(1, "SELECT n FROM t WHERE id = 200 FOR SHARE");
    if (Await(committed) == "COMMIT") {
      ++n;
      waits += overlaps;
    } else {
      EXPECT_NE(*seen, "");
    }
    EXPECT_EQ(Await(seen), std::to_string(n));
    Sql(1, "COMMIT");
    Wait(kNsPerSecond / 10);
  }
  EXPECT_GT(waits, 0);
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
