// Statements through a table whose partitions are at home in different regions: their round trips.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "sim/regions/regions_test_util.h"

namespace steno::sim {
namespace {

class PartitionsInRegions : public ThreeRegionsTest {
 protected:
  static constexpr int kGateway = 0;

  PartitionsInRegions() : ThreeRegionsTest(InRegions(9)) {
    Sql(0, "ALTER TABLESPACE pg_default SET (home = 'r1', survive = 'zone')");
    Sql(0,
        "CREATE TABLE acct (region text, id int, mail text, n int, PRIMARY KEY (region, id)) "
        "PARTITION BY LIST (region)");
    // The gateway's own partition lies between the others.
    for (const char* region : {"r0", "r1", "r2"}) {
      EXPECT_EQ(Sql(0, fmt::format("CREATE TABLESPACE {0} WITH (home = '{0}')", region)),
                "CREATE TABLESPACE");
      Sql(0, fmt::format("CREATE TABLE acct_{0} PARTITION OF acct FOR VALUES IN ('{0}') "
                         "TABLESPACE {0}",
                         region));
    }
    Sql(0, "CREATE INDEX ON acct (mail)");
    Sql(0, "CREATE TABLE note (region text, id int, FOREIGN KEY (region, id) REFERENCES acct)");
    EXPECT_EQ(Sql(0,
                  "INSERT INTO acct SELECT r, i, 'm' || i, 0 "
                  "FROM unnest('{r0,r1,r2}'::text[]) r, generate_series(1, 4) i"),
              "INSERT 0 12");
    MoveApart();
  }

  // Sequential round trips between regions, once the plan and the ranges are known. In `text`, {}
  // stands for a number that differs in each run. Two runs count: next to the catalog, a gateway's
  // schema leases lapse for moments, and an update is not forwarded then.
  int64_t TripsOf(const std::string& text, const std::string& expected) {
    int64_t trips = INT64_MAX;
    for (int run = 0; run < 4; ++run) {
      Wait(6 * kTripNs);
      const int64_t began_ns = scheduler_.now_ns();
      EXPECT_EQ(Sql(kGateway, fmt::format(fmt::runtime(text), 100 + run)), expected) << text;
      if (run >= 2) trips = std::min(trips, (scheduler_.now_ns() - began_ns) / kTripNs);
    }
    return trips;
  }
};

TEST_F(PartitionsInRegions, AllPartitionsAreReadTogether) {
  EXPECT_EQ(TripsOf("SELECT count(*) FROM acct", "12"), 1);
  EXPECT_EQ(TripsOf("SELECT count(*) FROM acct WHERE mail = 'm2'", "3"), 1);
  EXPECT_EQ(TripsOf("SELECT count(*) FROM acct WHERE region IN ('r0', 'r2') AND id = 1", "2"), 1);
  EXPECT_EQ(TripsOf("SELECT region FROM acct ORDER BY region DESC, id DESC LIMIT 1", "r2"), 1);
  EXPECT_EQ(TripsOf("SELECT count(*) FROM (SELECT FROM acct LIMIT 11) s", "11"), 1);
  const std::string joined =
      "SELECT count(n) FROM (VALUES ('r0', 1, 'm1'), ('r2', 2, 'm2')) w (r, i, m) JOIN acct ON ";
  EXPECT_EQ(TripsOf(joined + "region = r AND id = i", "2"), 1);
  EXPECT_EQ(TripsOf(joined + "mail = m", "6"), 2) << "the entries, then the rows";
  // Own writes are laid over what was read ahead.
  Sql(kGateway, "BEGIN ISOLATION LEVEL READ COMMITTED; DELETE FROM acct WHERE id = 1");
  Sql(kGateway, "SAVEPOINT s; DELETE FROM acct WHERE id = 2; ROLLBACK TO s");
  EXPECT_EQ(TripsOf("SELECT count(*) FROM acct", "9"), 1);
}

TEST_F(PartitionsInRegions, ThirtyTwoPartitionsShareARoundTrip) {
  std::string create = "CREATE TABLE many (id int PRIMARY KEY) PARTITION BY LIST (id);";
  for (int i = 1; i <= 40; ++i) {
    create +=
        fmt::format("CREATE TABLE m{0} PARTITION OF many FOR VALUES IN ({0}) TABLESPACE r2;", i);
  }
  Must(kGateway, create);
  Must(1, "INSERT INTO many SELECT generate_series(1, 40)");
  Wait(12 * kNsPerSecond);
  EXPECT_EQ(TripsOf("SELECT sum(id) FROM many WHERE id <= 32", "528"), 1);
  EXPECT_EQ(TripsOf("SELECT sum(id) FROM many", "820"), 2);
}

TEST_F(PartitionsInRegions, ReadsThatReserveGoTogetherAfterTheFirst) {
  for (const int n : {1, 2, 3}) {
    Sql(0,
        fmt::format("CREATE TABLE s{0} PARTITION OF acct FOR VALUES IN ('s{0}') TABLESPACE r2", n));
  }
  Sql(0, "INSERT INTO acct VALUES ('s3', 1, 'm1', 0)");
  Wait(12 * kNsPerSecond);
  const std::string update = "UPDATE s3 SET id = id + 1";
  for (int run = 0; run < 2; ++run) Sql(1, update);
  Sql(kGateway, "BEGIN");
  EXPECT_EQ(TripsOf("SELECT count(*) FROM acct", "13"), 2);
  const auto writer = Start(1, update);
  Wait(kTripNs);
  EXPECT_EQ(*writer, "") << "it waits for the reservation";
  Sql(kGateway, "COMMIT");
  Wait(kNsPerSecond);
  EXPECT_EQ(*writer, "UPDATE 1");
}

TEST_F(PartitionsInRegions, ALargeJoinAtHomeAsksNoOtherRegionForItsClock) {
  Sql(0, "CREATE TABLE item AS SELECT i % 4 + 1 AS id FROM generate_series(1, 200) i");
  Sql(0, "ANALYZE");
  Wait(12 * kNsPerSecond);
  EXPECT_EQ(TripsOf("SELECT region FROM item LEFT JOIN acct_r1 USING (id)", "r1"), 0);
  EXPECT_GE(TripsOf("SELECT region FROM item LEFT JOIN acct_r2 USING (id)", "r2"), 2);
}

TEST_F(PartitionsInRegions, AStatementByKeyGoesToOnePartition) {
  EXPECT_EQ(TripsOf("SELECT mail FROM acct WHERE region = 'r2' AND id = 1", "m1"), 1);
  EXPECT_EQ(TripsOf("SELECT mail FROM acct WHERE region = 'r1' ORDER BY id", "m1"), 0);
  const std::string update = " SET n = {} WHERE region = 'r2' AND id = 1 RETURNING mail";
  EXPECT_EQ(TripsOf("UPDATE acct" + update, "m1"), 1);
  EXPECT_EQ(TripsOf("UPDATE acct_r2" + update, "m1"), 1);
  EXPECT_EQ(Sql(kGateway, "SELECT sum(n) FROM acct"), "103");
  EXPECT_EQ(TripsOf("INSERT INTO acct VALUES ('r2', {})", "INSERT 0 1"), 1);
  EXPECT_EQ(TripsOf("DELETE FROM acct WHERE region = 'r2' AND id = {}", "DELETE 1"), 2);
  // Neither a foreign key nor the table locks on the other partitions leave the region.
  EXPECT_EQ(TripsOf("INSERT INTO note VALUES ('r1', 1)", "INSERT 0 1"), 0);
  EXPECT_EQ(TripsOf("UPDATE acct SET mail = '{}' WHERE region = 'r1' AND id = 2", "UPDATE 1"), 0);
  // The gateway's plan is stale, and must not forward to the detached table.
  EXPECT_EQ(TripsOf("UPDATE acct SET n = {} WHERE region = 'r0' AND id = 1", "UPDATE 1"), 1);
  EXPECT_EQ(Sql(3, "ALTER TABLE acct DETACH PARTITION acct_r0"), "ALTER TABLE");
  EXPECT_EQ(Sql(kGateway, "UPDATE acct SET n = 7 WHERE region = 'r0' AND id = 1"), "UPDATE 0");
}

TEST_F(PartitionsInRegions, ALimitNeedsNoOtherRegionIfItsRowsAreAtHome) {
  const std::string any = "SELECT region FROM acct WHERE mail = 'm3' LIMIT 1";
  const std::string joined =
      "SELECT count(n) FROM (VALUES ('r1', 1), ('r1', 2)) w (r, i) "
      "JOIN acct ON region = r AND id = i";
  Sql(kGateway, "SELECT count(*) FROM acct");
  EXPECT_EQ(TripsOf(any, "r1"), 0);
  for (const int n : {2, 5, 8}) cluster_.Crash(n, CrashKind::kProcess);
  EXPECT_EQ(TripsOf(any, "r1"), 0);
  EXPECT_EQ(TripsOf(joined, "2"), 0);
}

}  // namespace
}  // namespace steno::sim
