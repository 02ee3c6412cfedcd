// Tablespaces with `local_reads`: their round trips between regions, and foreign keys to them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <utility>

#include "sim/regions/regions_test_util.h"

namespace steno::sim {
namespace {

constexpr std::array kLevelsOfLocalReads = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"};

class LocalReadsInRegions : public ThreeRegionsTest {
 protected:
  LocalReadsInRegions() : ThreeRegionsTest(InRegions(9)) {
    Must(0, "ALTER TABLESPACE pg_default SET (home = 'r1')");
    Must(0, "CREATE TABLESPACE reference WITH (local_reads = 'fresh', survive = 'zone')");
    Must(0, "CREATE TABLE rate (id int PRIMARY KEY, code int UNIQUE, n int) TABLESPACE reference");
    Must(0, "INSERT INTO rate SELECT i, i, 0 FROM generate_series(1, 5) i");
  }
};

TEST_F(LocalReadsInRegions, FreshTablesAreReadLocallyAndWrittenAfterOneRecall) {
  MoveApart();
  const std::string read = "SELECT n FROM rate WHERE id = 1";
  const std::string write = "UPDATE rate SET n = n + 1 WHERE id = 1";
  for (int n = 0; n < cluster_.size(); ++n) {
    WarmUp(n, read);
    EXPECT_EQ(TripsOf(n, read, "0"), 0) << n;
  }
  WarmUp(0, write);
  for (int value = 4; value < 10; ++value) {
    EXPECT_EQ(TripsOf(0, write, "UPDATE 1"), 1);
    EXPECT_EQ(Sql(1, read), std::to_string(value));
    Wait(8 * kTripNs);
    // The lease has no gaps.
    for (int i = 0; i < 10; ++i) {
      EXPECT_EQ(TripsOf(1, read, std::to_string(value)), 0) << value;
      Wait(kTripNs / 3);
    }
  }

  // The asks of node 1 get through, and nothing that is sent to it.
  for (int n = 0; n < cluster_.size(); ++n) {
    if (n != 1) network_.Cut(SimCluster::id(n), SimCluster::id(1));
  }
  EXPECT_LE(TripsOf(0, write, "UPDATE 1"), 7);
  Wait(8 * kTripNs);
  EXPECT_EQ(TripsOf(0, write, "UPDATE 1"), 1);
  network_.MendAll();
  EXPECT_EQ(Sql(1, read), "11");

  Must(0, "ALTER TABLESPACE reference SET (survive = 'region')");
  WarmUp(0, write);
  Wait(8 * kTripNs);
  EXPECT_EQ(TripsOf(0, write, "UPDATE 1"), 2);
}

TEST_F(LocalReadsInRegions, ATransactionThatReadsAFreshTableCommitsAtItsOwnHome) {
  Must(0, "CREATE TABLESPACE abroad WITH (home = 'r2', survive = 'zone')");
  Must(0,
       "CREATE TABLE sale (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), "
       "rate int REFERENCES rate, code int REFERENCES rate (code), n int) TABLESPACE abroad");
  MoveApart();
  for (const char* level : kLevelsOfLocalReads) {
    const std::string sell =
        "BEGIN; SELECT n FROM rate WHERE id = 3; "
        "INSERT INTO sale (rate, code, n) SELECT 1, 2, sum(n) FROM rate; COMMIT";
    Must(1, fmt::format("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL {}", level));
    WarmUp(1, sell);
    EXPECT_EQ(TripsOf(1, sell, "0"), 0) << level;
    // It is validated at a later time than it has read at.
    Must(1, "BEGIN; SELECT n FROM rate WHERE id = 3; INSERT INTO sale (rate) VALUES (1)");
    Wait(4 * kTripNs);
    EXPECT_EQ(TripsOf(1, "COMMIT", "COMMIT"), 0) << level;
  }
  // A block would reserve what it reads at its first run.
  Must(1, "BEGIN");
  EXPECT_EQ(TripsOf(1, "SELECT n FROM rate WHERE id = 99", "SELECT 0"), 0);
  Must(1, "COMMIT");
}

TEST_F(LocalReadsInRegions, AStaleReadStaysInItsRegion) {
  Must(0, "ALTER TABLESPACE reference SET (local_reads = 'none')");
  const std::string read = "SELECT count(*) FROM rate WHERE id > 0";
  // The gateways get to know the range while it has no non-voters.
  for (int n = 0; n < cluster_.size(); ++n) Must(n, read);
  Must(0, "ALTER TABLESPACE reference SET (local_reads = 'stale')");
  MoveApart();
  // Non-voters do not keep an idle range awake, and its closed timestamp still reaches them.
  for (int i = 0; i < 30; ++i) {
    int replicas = 0;
    for (const int n : cluster_.members()) {
      for (const store::RangeStatus& status : cluster_.Statuses(n)) {
        if (status.descriptor.goal.local_reads != kv::LocalReadMode::kStale) continue;
        ++replicas;
        ASSERT_TRUE(status.quiescent) << n;
      }
    }
    ASSERT_EQ(replicas, 5);
    Wait(kTripNs);
  }
  Wait(8 * kNsPerSecond);
  for (const int n : {1, 4, 7}) {
    Must(n, "SET steno.max_staleness = '8s'");
    WarmUp(n, read);
    for (int i = 0; i < 10; ++i) {
      EXPECT_EQ(TripsOf(n, read, "5"), 0) << n;
      Wait(kTripNs / 3);
    }
  }
}

class FreshParents : public ThreeRegionsTest {
 protected:
  static constexpr int kChild = 1;
  static constexpr int kDeleter = 2;

  FreshParents() : ThreeRegionsTest(InRegions(3)) {
    Must(0, "CREATE TABLESPACE reference WITH (local_reads = 'fresh', home = 'r1')");
    Must(0, "CREATE TABLE parent (id int PRIMARY KEY, code int UNIQUE) TABLESPACE reference");
    Must(0, "INSERT INTO parent SELECT i, i FROM generate_series(1, 200) i");
  }

  void CreateChild(const std::string& references) {
    Must(0, "DROP TABLE IF EXISTS child");
    Must(0, fmt::format("CREATE TABLE child (p int PRIMARY KEY REFERENCES {})", references));
    Wait(2 * kNsPerSecond);
  }
  void Insert(const char* level) {
    Must(kChild,
         fmt::format("BEGIN ISOLATION LEVEL {}; INSERT INTO child VALUES ({})", level, id_));
  }
  void Delete(const char* level) {
    Must(kDeleter,
         fmt::format("BEGIN ISOLATION LEVEL {}; DELETE FROM parent WHERE id = {}", level, id_));
  }
  std::string Orphans() {
    return Sql(0, "SELECT count(*) FROM child WHERE p NOT IN (SELECT id FROM parent)");
  }
  // Neither statement waits for the other, and the first commit succeeds. The server replays the
  // second transaction, which then sees the first.
  void Race(const char* child_level, const char* delete_level, int order, bool cascades) {
    SCOPED_TRACE(fmt::format("child {}, delete {}, order {}", child_level, delete_level, order));
    ++id_;
    Wait(500 * kNsPerMs);  // for the read leases
    const bool inserts_first = order % 2 == 0;
    if (inserts_first) Insert(child_level);
    Delete(delete_level);
    if (!inserts_first) Insert(child_level);
    if (order < 2) {
      Must(kDeleter, "COMMIT");
      EXPECT_EQ(StateOf(kChild, "COMMIT"), "23503");
    } else {
      Must(kChild, "COMMIT");
      EXPECT_EQ(StateOf(kDeleter, "COMMIT"), cascades ? "ok" : "23503");
    }
    EXPECT_EQ(Orphans(), "0");
  }

  int id_ = 0;
};

TEST_F(FreshParents, ADeletionAndANewChildNeverBothCommit) {
  for (const auto& [references, cascades] :
       {std::pair("parent", false), std::pair("parent (code) ON DELETE CASCADE", true)}) {
    SCOPED_TRACE(references);
    CreateChild(references);
    for (const char* child_level : kLevelsOfLocalReads) {
      for (const char* delete_level : kLevelsOfLocalReads) {
        for (int order = 0; order < 4; ++order) Race(child_level, delete_level, order, cascades);
      }
    }
  }
}

TEST_F(FreshParents, TheOptionMayChangeBetweenTheCheckAndTheCommit) {
  CreateChild("parent ON DELETE CASCADE");
  ++id_;
  Insert("READ COMMITTED");
  Must(0, "ALTER TABLESPACE reference SET (local_reads = 'none')");
  Wait(2 * kNsPerSecond);
  Delete("READ COMMITTED");
  Must(kDeleter, "COMMIT");
  EXPECT_EQ(StateOf(kChild, "COMMIT"), "23503");

  ++id_;
  Insert("READ COMMITTED");
  Must(0, "ALTER TABLESPACE reference SET (local_reads = 'fresh')");
  Wait(2 * kNsPerSecond);
  const auto deleted = Start(kDeleter, fmt::format("DELETE FROM parent WHERE id = {}", id_));
  Wait(kNsPerSecond);
  EXPECT_EQ(*deleted, "") << "it waits for the lock that the check has taken";
  Must(kChild, "COMMIT");
  while (deleted->empty()) scheduler_.RunNext();
  EXPECT_EQ(*deleted, "DELETE 1");
  EXPECT_EQ(Sql(0, "SELECT count(*) FROM child"), "0");
}

}  // namespace
}  // namespace steno::sim
