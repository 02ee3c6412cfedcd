// Writes through a gateway that is not the leaseholder: forwarded updates (ADR 17), the round trips
// of locks, and the placement of ranges that are written together.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/writes/remote_writes_test_util.h"

namespace steno::sim {
namespace {

TEST_F(RemoteWrites, AnUpdateByKeyTakesOneRoundTrip) {
  const int n = Follower();
  EXPECT_EQ(TripsOf(n, "UPDATE c SET n = n + 5 WHERE id = 2 RETURNING n", "5|UPDATE 1"), 1);
  EXPECT_EQ(TripsOf(n, "UPDATE c SET n = 1 WHERE id = 2 AND n = 4", "UPDATE 0"), 1);
  EXPECT_EQ(TripsOf(n, "UPDATE c SET n = 1 WHERE id = 99", "UPDATE 0"), 1);
  Sql(n, "SET steno.pushdown = off");
  Sql(n, "UPDATE c SET n = 0 WHERE id = 1");
  EXPECT_EQ(TripsOf(n, "UPDATE c SET n = n + 5 WHERE id = 2 RETURNING n", "10|UPDATE 1"), 2);
}

TEST_F(RemoteWrites, ForwardingChangesNoResult) {
  const int n = Follower();
  const int leaseholder = Leaseholder();
  Sql(leaseholder, "CREATE TYPE mood AS ENUM ('sad', 'fine'); CREATE DOMAIN small AS smallint");
  for (const char* table : {"here", "there"}) {
    ASSERT_EQ(
        Sql(leaseholder,
            absl::StrReplaceAll(
                "CREATE TABLE @ (k numeric PRIMARY KEY, gone int, a int NOT NULL CHECK (a < 100), "
                "b int CHECK (b > 0), m mood, s small, v varchar(3), t text, u int UNIQUE, p int, "
                "j jsonb);"
                "CREATE INDEX ON @ (lower(t)); CREATE INDEX ON @ (u) WHERE p > 0;"
                "INSERT INTO @ VALUES (1.50, 7, 1, NULL, 'fine', 1, 'x', 'Ab', 1, 0, '{}');"
                "ALTER TABLE @ DROP gone",
                {{"@", table}})),
        "ALTER TABLE");
  }
  for (const char* change :
       {"a = a + 1", "a = NULL", "a = 100", "a = 1 / (a - a)", "b = 0", "b = 3", "a = b, b = a",
        "m = 'sad'", "s = 99999", "s = s + 1", "v = 'long'", "v = v || 'y'", "t = 'Cd'", "u = 2",
        "p = 1", "k = 1.5", "j = j || '{\"a\": 1}'", "a = DEFAULT", "b = DEFAULT"}) {
    const std::string update = absl::StrCat(" SET ", change, " WHERE k = 1.5 RETURNING *");
    EXPECT_EQ(Sql(n, "UPDATE there" + update), Sql(leaseholder, "UPDATE here" + update)) << change;
    for (const char* where : {"k = 1.5", "lower(t) = 'cd'", "u = 2", "u = 2 AND p > 0"}) {
      EXPECT_EQ(Sql(n, absl::StrCat("SELECT * FROM there WHERE ", where)),
                Sql(n, absl::StrCat("SELECT * FROM here WHERE ", where)))
          << change;
    }
  }
  Sql(n, "UPDATE there SET b = 1 WHERE k = 1.5");
  EXPECT_EQ(TripsOf(n, "UPDATE there SET b = 2 WHERE k = 1.5", "UPDATE 1"), 1) << "it is forwarded";
}

TEST_F(RemoteWrites, AForwardedUpdateChangesXmin) {
  const int n = Follower();
  const std::string read = "SELECT xmin FROM c WHERE id = 2";
  std::string before = Sql(n, read);
  // Without a stored version, the second update would leave the same hash of the values.
  for (int update = 0; update < 2; ++update) {
    EXPECT_EQ(TripsOf(n, "UPDATE c SET n = n WHERE id = 2", "UPDATE 1"), 1);
    const std::string after = Sql(n, read);
    EXPECT_NE(std::exchange(before, after), after);
  }
}

TEST_F(RemoteWrites, AnUpdateWhoseAnswerIsLostTakesEffectOnce) {
  const int n = Follower();
  const int leaseholder = Leaseholder();
  const Pending update = Start(n, "UPDATE c SET n = n + 1 WHERE id = 2 AND n = 0 RETURNING n");
  Wait(kTripNs / 4);
  network_.Cut(SimCluster::id(leaseholder), SimCluster::id(n));
  Wait(5 * kTripNs);
  EXPECT_EQ(Sql(leaseholder, "UPDATE c SET n = n + 10 WHERE id = 2 RETURNING n"), "11|UPDATE 1");
  network_.MendAll();
  EXPECT_EQ(Await(update), "1|UPDATE 1");
  EXPECT_EQ(Sql(n, "SELECT n FROM c WHERE id = 2"), "11|SELECT 1");
}

TEST_F(RemoteWrites, AnUpdateWhoseLeaseholderDiesTakesEffectOnce) {
  for (int quarters = 1; quarters <= 8; ++quarters) {
    const int n = Follower();
    const int leaseholder = Leaseholder();
    Sql(n, "UPDATE c SET n = 0 WHERE id = 2");
    const Pending update = Start(n, "UPDATE c SET n = n + 1 WHERE id = 2 RETURNING n");
    Wait(kTripNs * quarters / 4 - 1);
    cluster_.Crash(leaseholder, CrashKind::kProcess);
    EXPECT_EQ(Await(update), "1|UPDATE 1") << quarters;
    EXPECT_EQ(Sql(n, "SELECT n FROM c WHERE id = 2"), "1|SELECT 1") << quarters;
    cluster_.Restart(leaseholder);
    Wait(5 * kNsPerSecond);
  }
}

TEST_F(RemoteWrites, ALongWaitKeepsItsPlaceAndCanBeCancelled) {
  const int n = Follower();
  const int leaseholder = Leaseholder();
  Sql(leaseholder, "BEGIN; UPDATE c SET n = 1 WHERE id = 2");
  Sql(n, "SELECT 1", 2);
  const Pending first = Start(n, "UPDATE c SET n = n * 10 + 2 WHERE id = 2");
  Wait(2 * kTripNs);
  const Pending cancelled = Start(n, "UPDATE c SET n = n * 10 + 3 WHERE id = 2", 2);
  Wait(2 * kTripNs);
  const Pending last = Start(leaseholder, "UPDATE c SET n = n * 10 + 4 WHERE id = 2", 2);
  cluster_.gateway(n, 2).sql->Cancel();
  EXPECT_EQ(Await(cancelled), "57014");
  Wait(kNsPerSecond);
  Sql(leaseholder, "COMMIT");
  EXPECT_EQ(Await(first), "UPDATE 1");
  EXPECT_EQ(Await(last), "UPDATE 1");
  EXPECT_EQ(Sql(n, "SELECT n FROM c WHERE id = 2"), "124|SELECT 1");
}

TEST_F(RemoteWrites, ACancelledUpdateDoesNotCommitOnceTheLockIsFree) {
  const int n = Follower();
  Sql(Leaseholder(), "BEGIN; SELECT n FROM c WHERE id = 2 FOR UPDATE");
  const Pending update = Start(n, "UPDATE c SET n = 1 WHERE id = 2");
  Wait(kTripNs);
  cluster_.gateway(n, 1).sql->Cancel();
  Wait(kTripNs);
  Sql(Leaseholder(), "ROLLBACK");
  EXPECT_EQ(Await(update), "57014");
  EXPECT_EQ(Sql(n, "SELECT n FROM c WHERE id = 2"), "0|SELECT 1");
}

TEST_F(RemoteWrites, AHotCounterTakesOneRoundTripForEachCommit) {
  const int64_t began_ns = scheduler_.now_ns();
  std::vector<Pending> updates(6);
  int commits = 0;
  while (commits < 120) {
    for (int client = 0; client < 6; ++client) {
      Pending& update = updates[static_cast<size_t>(client)];
      if (update != nullptr && update->empty()) continue;
      commits += update != nullptr && *update == "UPDATE 1" ? 1 : 0;
      update = Start(client % 3, "UPDATE c SET n = n + 1 WHERE id = 2", 1 + client / 3);
    }
    Wait(kNsPerMs);
  }
  EXPECT_LE(scheduler_.now_ns() - began_ns, commits * kTripNs * 13 / 10);
}

TEST_F(RemoteWrites, AScanLocksItsRowsInTheSameRoundTrip) {
  const int n = Follower();
  const int leaseholder = Leaseholder();
  const std::string head = "SELECT id FROM c WHERE id > 10 ORDER BY id LIMIT 2 FOR UPDATE";
  // A scan that is pushed down takes no locks.
  Sql(n, "SET steno.pushdown = auto");
  Sql(n, "ANALYZE c");
  Sql(n, "BEGIN; SAVEPOINT s");
  EXPECT_EQ(TripsOf(n, head, "11|12|SELECT 2"), 1);
  EXPECT_EQ(Sql(leaseholder, head + " SKIP LOCKED"), "13|14|SELECT 2");
  Sql(n, "ROLLBACK TO s");
  Wait(kTripNs);
  EXPECT_EQ(Sql(leaseholder, head + " SKIP LOCKED"), "11|12|SELECT 2");
  Sql(n, "COMMIT");
  EXPECT_EQ(TripsOf(n, "UPDATE c SET n = 1 WHERE id BETWEEN 20 AND 30", "UPDATE 11"), 2);
}

TEST_F(RemoteWrites, AnUpdateThroughAnIndexLocksRowsAsItFetchesThem) {
  const int n = Follower();
  Sql(n, "CREATE TABLE users (id int PRIMARY KEY, mail text UNIQUE, n int)");
  Sql(n, "INSERT INTO users VALUES (1, 'a', 0)");
  Sql(n, "UPDATE users SET n = 1 WHERE mail = 'a'");
  EXPECT_EQ(TripsOf(n, "UPDATE users SET n = 2 WHERE mail = 'a'", "UPDATE 1"), 3);
}

TEST_F(RemoteWrites, PagesThatWereReadAheadAreLockedToo) {
  const int n = Leaseholder();
  Sql(n, "CREATE TABLE jobs (id int PRIMARY KEY, k int, v int); CREATE INDEX ON jobs (k)");
  // The first key has more rows than its share of the first read.
  Sql(n,
      "INSERT INTO jobs SELECT i, CASE WHEN i < 200 THEN 1 ELSE i END FROM generate_series(1, "
      "9000) i");
  Sql(n, "ANALYZE jobs");
  std::string keys = "1";
  for (int k = 200; k < 400; k += 2) absl::StrAppend(&keys, ",", k);
  Sql(n, "BEGIN; UPDATE jobs SET v = 1 WHERE k IN (" + keys + ")");
  EXPECT_EQ(Sql(n, "SELECT v FROM jobs WHERE id = 250 FOR UPDATE NOWAIT", 2), "55P03");
  EXPECT_EQ(Sql(n, "SELECT v FROM jobs WHERE id = 251 FOR UPDATE NOWAIT", 2), "NULL|SELECT 1");
}

TEST_F(RemoteWrites, ANewerRowComesWithItsLock) {
  const int n = Follower();
  Sql(n, "BEGIN; UPDATE c SET n = 1 WHERE id = 2");
  Sql(Leaseholder(), "UPDATE c SET n = 7 WHERE id = 3");
  // The earlier read is refreshed in the same round trip.
  EXPECT_EQ(TripsOf(n, "UPDATE c SET n = n + 1 WHERE id = 3 RETURNING n", "8|UPDATE 1"), 1);
  Sql(n, "SELECT n FROM c WHERE id = 4");
  Sql(Leaseholder(), "UPDATE c SET n = 7 WHERE id IN (4, 5)");
  EXPECT_EQ(Sql(n, "UPDATE c SET n = n + 1 WHERE id = 5"), "40001");
}

TEST_F(RemoteWrites, AGatewayWithASlowDiskLeavesTheQuorumToOthers) {
  const int n = Follower();
  const std::string update = "UPDATE c SET n = n + 1 WHERE id = 2 RETURNING n";
  cluster_.disk_speed(n) = {.min_us = 400'000, .max_us = 400'000};
  // It stops waiting for its own replica, and asks for the outcome.
  EXPECT_LT(TripsOf(n, update, "1|UPDATE 1"), 12);
  EXPECT_EQ(TripsOf(n, update, "2|UPDATE 1"), 2);
  cluster_.disk_speed(n) = {};
  Wait(2 * kNsPerSecond);
  EXPECT_EQ(TripsOf(n, update, "3|UPDATE 1"), 1);
}

TEST_F(RemoteWrites, AWriteRecallsTheLeaseOfAnIndex) {
  const int n = Follower();
  const int leaseholder = Leaseholder();
  Sql(leaseholder, "CREATE TABLE quiet (id int PRIMARY KEY, v int)");
  Sql(leaseholder, "INSERT INTO quiet VALUES (1, 0)");
  // Returns the round trips of the last read. The updates keep the range busy.
  const auto read_often = [&](const std::string& expected) {
    Sql(leaseholder, "UPDATE c SET n = n + 1 WHERE id = 1");
    Sql(n, "BEGIN; SELECT n FROM c WHERE id = 1");
    int64_t trips = 0;
    for (int i = 0; i < 10; ++i) trips = TripsOf(n, "SELECT v FROM quiet WHERE id = 1", expected);
    Sql(n, "COMMIT");
    return trips;
  };
  int rounds = 0;
  while (read_often("0|SELECT 1") > 0) ASSERT_LT(++rounds, 100) << "no lease";
  ASSERT_EQ(Leaseholder(), leaseholder);
  Sql(leaseholder, "UPDATE quiet SET v = 1 WHERE id = 1");
  EXPECT_EQ(read_often("1|SELECT 1"), 1);
}

class RemoteWritesOfRanges : public RemoteWrites {
 protected:
  RemoteWritesOfRanges() {
    Sql(0, "ALTER TABLE c SPLIT AT VALUES (10), (20), (30)");
    Wait(30 * kNsPerSecond);
  }

  // The index of the node that leads each range of the table. Row i of c is in range i / 10.
  std::vector<int> Leaders(const std::string& table = "c") {
    // The leaseholder stands before the list of replicas.
    const std::string ranges = Sql(0, "SHOW RANGES FROM TABLE " + table, 8);
    std::vector<int> nodes;
    for (size_t at = 0; (at = ranges.find("|{", at + 1)) != std::string::npos;) {
      nodes.push_back(ranges[at - 1] - '1');
    }
    return nodes;
  }
  // Returns the node that leads the last three ranges of c; -1 if there are several.
  int CommonLeader() {
    const std::vector<int> nodes = Leaders();
    return nodes.at(1) == nodes.at(2) && nodes.at(2) == nodes.at(3) ? nodes[1] : -1;
  }
  // A row in each of two ranges that one node leads, and another node.
  struct RowsOfOneNode {
    int first = 0;
    int second = 0;
    int gateway = 0;
  };
  RowsOfOneNode FindRowsOfOneNode() {
    const std::vector<int> nodes = Leaders();
    for (size_t a = 0; a < nodes.size(); ++a) {
      for (size_t b = a + 1; b < nodes.size(); ++b) {
        if (nodes[a] != nodes[b]) continue;
        return {static_cast<int>(10 * a + 1), static_cast<int>(10 * b + 1), (nodes[a] + 1) % 3};
      }
    }
    ADD_FAILURE() << "four ranges on three nodes";
    return {};
  }
};

TEST_F(RemoteWritesOfRanges, ACommitGoesWithTheChecksOfItsNode) {
  const auto [read, written, n] = FindRowsOfOneNode();
  int64_t trips = 0;
  for (int round = 0; round < 3; ++round) {
    Sql(n, absl::StrCat("BEGIN; SELECT n FROM c WHERE id = ", read, " FOR UPDATE"));
    Sql(n, absl::StrCat("UPDATE c SET n = n + 1 WHERE id = ", written));
    Wait(5 * kTripNs);  // it is too old to commit at its read timestamp
    trips = TripsOf(n, "COMMIT", "COMMIT");
  }
  EXPECT_EQ(trips, 1);
}

TEST_F(RemoteWritesOfRanges, ALockRefreshesTheOtherRangesOfItsNode) {
  const auto [read, locked, n] = FindRowsOfOneNode();
  const std::string lock = absl::StrCat("SELECT n FROM c WHERE id = ", locked, " FOR UPDATE");
  int64_t trips = 0;
  for (int round = 0; round < 3; ++round) {
    Sql(n, absl::StrCat("BEGIN; SELECT n FROM c WHERE id = ", read, " FOR UPDATE"));
    Sql(n, absl::StrCat("UPDATE c SET n = ", round, " WHERE id = ", locked), 2);
    trips = TripsOf(n, lock, absl::StrCat(round, "|SELECT 1"));
    Sql(n, "COMMIT");
  }
  EXPECT_EQ(trips, 1);
}

TEST_F(RemoteWritesOfRanges, TheSchemaOfATableInUseTakesNoRoundTrip) {
  const std::string update = "UPDATE c SET n = n + 1 WHERE id = 11";
  for (int round = 0; round < 6; ++round) {
    for (int n = 0; n < 3; ++n) {
      const int64_t trips = TripsOf(n, update, "UPDATE 1");
      if (round > 1) EXPECT_EQ(trips, 1) << round << " " << n;
    }
    Wait(1'730 * kNsPerMs);
  }
}

TEST_F(RemoteWritesOfRanges, LocksInSeveralRangesTakeOneRoundTrip) {
  const std::string lock = "SELECT id FROM c WHERE id IN (1, 11, 21, 31) FOR UPDATE";
  const std::string rows = "1|11|21|31|SELECT 4";
  for (int i = 0; i < 3; ++i) Sql(0, lock);
  Sql(0, "BEGIN");
  EXPECT_EQ(TripsOf(0, lock, rows), 1);
  Sql(0, "COMMIT");
  // While it waits for one row, it holds no later one.
  Sql(1, "BEGIN; SELECT id FROM c WHERE id = 11 FOR UPDATE");
  const Pending waiting = Start(0, lock);
  Wait(10 * kTripNs);
  EXPECT_EQ(Sql(1, "SELECT id FROM c WHERE id IN (21, 31) FOR UPDATE NOWAIT"), "21|31|SELECT 2");
  Sql(1, "COMMIT");
  EXPECT_EQ(Await(waiting), rows);
}

TEST_F(RemoteWritesOfRanges, OnlyAStatementThatReturnsRowsRefreshesWrittenRows) {
  // At another node than row 13, so that its refresh cannot go with the lock.
  const int earlier = Leaders().at(1) != Leaders().at(2) ? 22 : 32;
  // Returns the round trips of the slowest gateway, once it knows the ranges.
  const auto trips_after_a_newer_write = [&](const char* update, const char* expected) {
    int64_t most = 0;
    for (int n = 0; n < 3; ++n) {
      int64_t least = INT64_MAX;
      for (int round = 0; round < 3; ++round) {
        Sql(n, "BEGIN");
        Sql(n, absl::StrCat("UPDATE c SET n = n + 1 WHERE id = ", earlier));
        Sql(n, "UPDATE c SET n = 7 WHERE id = 13", 2);
        least = std::min(least, TripsOf(n, update, expected));
        EXPECT_EQ(Sql(n, "COMMIT"), "COMMIT");
        EXPECT_EQ(Sql(n, "SELECT n FROM c WHERE id = 13"), "8|SELECT 1");
      }
      most = std::max(most, least);
    }
    return most;
  };
  EXPECT_EQ(trips_after_a_newer_write("UPDATE c SET n = n + 1 WHERE id = 13", "UPDATE 1"), 1);
  EXPECT_EQ(
      trips_after_a_newer_write("UPDATE c SET n = n + 1 WHERE id = 13 RETURNING n", "8|UPDATE 1"),
      2);
}

TEST_F(RemoteWritesOfRanges, RangesThatAreWrittenTogetherAreLedTogether) {
  ASSERT_EQ(CommonLeader(), -1);
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 150; ++i) {
      EXPECT_EQ(Sql(i % 3, "UPDATE c SET n = n + 1 WHERE id IN (11, 21, 31)"), "UPDATE 3");
    }
    if (round > 0) EXPECT_NE(CommonLeader(), -1);
  }
}

TEST_F(RemoteWritesOfRanges, RangesThatShareAnotherAreLedTogether) {
  Sql(0, "CREATE TABLE shared (id int PRIMARY KEY)");
  Sql(0, "ALTER TABLE shared SPLIT AT VALUES (0)");
  ASSERT_EQ(CommonLeader(), -1);
  int commits = 0;
  // Each range of c anchors a third of the commits, through all gateways.
  const auto write_for = [&](int64_t seconds) {
    const int64_t until_ns = scheduler_.now_ns() + seconds * kNsPerSecond;
    for (; scheduler_.now_ns() < until_ns; ++commits) {
      Sql(commits / 3 % 3, absl::StrCat("UPDATE c SET n = n + 1 WHERE id = ", 11 + commits % 3 * 10,
                                        "; INSERT INTO shared VALUES (", commits, ")"));
    }
  };
  for (int round = 0; CommonLeader() != Leaders("shared").back(); ++round) {
    ASSERT_LT(round, 15);
    write_for(10);
  }
  const int leader = CommonLeader();
  for (int round = 0; round < 4; ++round) {
    write_for(10);
    EXPECT_EQ(CommonLeader(), leader);
    EXPECT_EQ(Leaders("shared").back(), leader);
  }
}

TEST_F(RemoteWritesOfRanges, ASmallTenantFollowsItsGatewayAndStays) {
  const int n = (Leaders().at(1) + 1) % 3;
  for (int commit = 0; commit < 100; ++commit) {
    EXPECT_EQ(Sql(n, "UPDATE c SET n = n + 1 WHERE id IN (11, 21, 31)"), "UPDATE 3");
    Wait(2 * kNsPerSecond);
    if (commit < 20) ASSERT_NE(Leaders().at(1), n) << "it follows only lasting use";
    if (commit > 60) ASSERT_EQ(CommonLeader(), n) << commit;
  }
}

}  // namespace
}  // namespace steno::sim
