// Job queues with FOR UPDATE SKIP LOCKED, through gateways near the leaseholder and far from it.
#include <gtest/gtest.h>

#include <array>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

// The parameter is the order in which jobs are taken, which is always that of their ids.
class SkipLocked : public ThreeNodesTest, public testing::WithParamInterface<const char*> {
 protected:
  static constexpr int64_t kRoundTripNs = 20 * kNsPerMs;

  SkipLocked() {
    Sql(0,
        "CREATE TABLE jobs (id int PRIMARY KEY, due int, note text); CREATE INDEX ON jobs (due);"
        "INSERT INTO jobs SELECT i, i, '' FROM generate_series(1, 900) i");
    EXPECT_EQ(Sql(0, "ANALYZE jobs"), "ANALYZE");
    network_.SetWeather({.delay_min_us = kRoundTripNs / 2000, .delay_max_us = kRoundTripNs / 2000});
  }

  static std::string Jobs(int limit, const std::string& where = "true") {
    return absl::StrCat("SELECT id FROM jobs WHERE ", where, " ORDER BY ", GetParam(), " LIMIT ",
                        limit, " FOR UPDATE SKIP LOCKED");
  }
  std::string Take(int node, int limit, const std::string& where = "true") {
    return Sql(node, absl::StrCat("SELECT array_agg(id) FROM (", Jobs(limit, where), ") taken"));
  }
  // Leaves a transaction open that holds these jobs.
  void Hold(int node, const std::string& where) {
    Sql(node, "BEGIN");
    Sql(node, absl::StrCat("SELECT id FROM jobs WHERE ", where, " FOR UPDATE"));
  }

  // `before` goes before the DELETE of each job.
  void ExpectNoStarvation(const std::string& before) {
    const std::string finish = absl::StrCat(before, "DELETE FROM jobs WHERE id = (", Jobs(1), ")");
    const int64_t until_ns = scheduler_.now_ns() + (100 * kRoundTripNs);
    for (; working_ < 9; ++working_) {
      cluster_.SpawnClient(working_ % 3, Work(working_ % 3, 10 + working_, finish, until_ns));
    }
    while (working_ > 0) scheduler_.RunNext();
    for (const int finished : finished_) EXPECT_GE(finished, 10);
  }

 private:
  Task<void> Work(int node, int client, std::string finish, int64_t until_ns) {
    SqlConnection* const sql = cluster_.gateway(node, client).sql;
    co_await sql->Run("SET default_transaction_isolation = 'read committed'");
    while (scheduler_.now_ns() < until_ns) {
      const SqlAnswer answer = co_await sql->Run(finish);
      EXPECT_EQ(answer.has_value() ? answer->tag : answer.error().message, "DELETE 1");
      finished_.at(static_cast<size_t>(node)) += scheduler_.now_ns() < until_ns ? 1 : 0;
    }
    --working_;
  }

  std::array<int, 3> finished_ = {};
  int working_ = 0;
};

TEST_P(SkipLocked, LocksOnlyTheFirstFreeRows) {
  const int holder = Leaseholder();
  const int first = (holder + 1) % 3;
  const int second = (holder + 2) % 3;
  Hold(holder, "id <= 200 AND id NOT IN (7, 90)");
  Sql(first, "BEGIN; SAVEPOINT s");
  const int64_t began_ns = scheduler_.now_ns();
  EXPECT_EQ(Take(first, 4), "{7,90,201,202}");
  EXPECT_LT(scheduler_.now_ns() - began_ns, 25 * kRoundTripNs);
  EXPECT_EQ(Take(second, 2), "{203,204}");
  Sql(first, "ROLLBACK TO s");
  Wait(2 * kRoundTripNs);
  EXPECT_EQ(Take(second, 5), "{7,90,201,202,203}");
}

TEST_P(SkipLocked, RollingBackReleasesAFormerSpare) {
  Hold(0, "id <= 2");
  Sql(1, "BEGIN");
  EXPECT_EQ(Take(1, 1), "{3}");
  Sql(1, "SAVEPOINT s; SELECT id FROM jobs WHERE id = 4 FOR UPDATE");
  Sql(1, "ROLLBACK TO s");
  Wait(2 * kRoundTripNs);
  EXPECT_EQ(Take(2, 1), "{4}");
}

TEST_P(SkipLocked, KeepsTheOrderAcrossRanges) {
  Sql(0, "ALTER TABLE jobs SPLIT AT VALUES (10), (42), (45)");
  Hold(0, "id <= 40 OR id = 43");
  Sql(1, "BEGIN");
  EXPECT_EQ(Take(1, 4), "{41,42,44,45}");
  EXPECT_EQ(Take(2, 1), "{46}");
}

TEST_P(SkipLocked, RepeatedRequestsLockNoFurtherRows) {
  const int holder = Leaseholder();
  Hold(holder, "id <= 40");
  network_.SetWeather({.repeat = 1000});
  Sql((holder + 1) % 3, "BEGIN");
  EXPECT_EQ(Take((holder + 1) % 3, 2), "{41,42}");
  EXPECT_EQ(Take((holder + 2) % 3, 2), "{43,44}");
  EXPECT_GT(network_.counters().repeated, 0U);
}

TEST_P(SkipLocked, RemoteWorkersDoNotStarve) {
  ExpectNoStarvation("");
}

TEST_P(SkipLocked, RemoteWorkersDoNotStarveWithCommitsOverRanges) {
  Sql(0, "CREATE TABLE results (id serial PRIMARY KEY)");
  EXPECT_EQ(Sql(0, "ALTER TABLE results SPLIT AT VALUES (0)"), "ALTER TABLE");
  ExpectNoStarvation("WITH result AS (INSERT INTO results DEFAULT VALUES) ");
}

INSTANTIATE_TEST_SUITE_P(Orders, SkipLocked, testing::Values("id", "due", "id + due"));

using SkipLockedByKey = SkipLocked;

TEST_P(SkipLockedByKey, FiltersOfUnwantedRowsHaveNoEffect) {
  Sql(0, "CREATE SEQUENCE calls");
  Hold(0, "id <= 3");
  EXPECT_EQ(Take(1, 1, "1 / (id - 5) < 9"), "{4}");
  Wait(2 * kRoundTripNs);
  EXPECT_EQ(Take(1, 2, "1 / (id - 5) < 9"), "division by zero");
  Wait(2 * kRoundTripNs);
  EXPECT_EQ(Take(1, 1, "nextval('calls') > 0"), "{4}");
  EXPECT_EQ(Sql(1, "SELECT currval('calls')"), "4");
}

INSTANTIATE_TEST_SUITE_P(Orders, SkipLockedByKey, testing::Values("id"));

}  // namespace
}  // namespace steno::sim
