// Seeds with drawn faults and workloads, and some that look where drawn faults look too rarely.
// A short run has a quarter of each large batch, and every seed that is here for one bug.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "kv/txn/commit/commit_route.h"
#include "sim/nemesis.h"
#include "sim/run.h"
#include "testing/scaled_count.h"

namespace steno::sim {
namespace {

using Names = std::vector<std::string>;

// As RunSim, for `count` seeds from `first` on.
int RunSeeds(uint64_t first, int count, Names faults = {"all"}, Names workloads = {"all"},
             Counters* counted = nullptr) {
  SimOptions options;
  options.seed = first;
  options.seeds = count;
  options.faults = std::move(faults);
  options.workloads = std::move(workloads);
  return RunSim(options, counted);
}

int ScaledSeeds(uint64_t count) {
  return static_cast<int>(ScaledCount(count));
}

// The minimum for a total over ScaledSeeds. Fewer seeds vary more, so a short run needs only an
// eighth.
uint64_t ScaledMinimum(uint64_t total) {
  return IsShortRun() ? std::max<uint64_t>(1, total / 8) : total;
}

// Some third of what happens now: a run in which nothing happens violates nothing either.
const Counters& SeenAtLeast() {
  static const auto& least = *new Counters{
      {"commits", 15'000},
      {"reads served", 90'000},
      {"refresh failures", 250},
      {"lock waits", 800},
      {"reservations: exclusive read waits", 10},
      {"reservations: lock waits", 10},
      {"reservations: write waits", 1},
      {"reservations: deadlines", 1},
      {"leaders elected", 1'500},
      {"leadership handed over", 30},
      {"log truncations", 400},
      {"snapshots installed", 300},
      {"power cuts", 180},
      {"process crashes", 60},
      {"log writes cut short", 60},
      {"disk failures noticed", 80},
      {"hung disks noticed", 4},
      {"frames cut off", 6'000},
      {"frames lost", 1'000},
      {"frames overtaken", 2'500},
      {"frames repeated", 2'500},
      {"frames held up", 4'500},
      {"bank: transfers", 1'400},
      {"bank: totals read", 700},
      {"ring: moves", 1'200},
      {"ring: read", 650},
      {"append: transactions", 1'900},
      {"register: operations", 1'500},
      {"unique: inserted", 700},
      {"unique: duplicates refused", 1'400},
      {"sql_bank: transfers", 1'000},
      {"sql_bank: totals read", 500},
      {"sql_bank: totals read row by row", 250},
      {"sql_append: transactions", 1'700},
      {"sql_register: operations", 2'000},
      {"sql_unique: inserted", 650},
      {"sql_unique: duplicates refused", 1'200},
      {"sql_unique: counted", 300},
      {"sql_index: schema changes", 500},
      {"sql_index: row changes", 1'300},
      {"sql_index: comparisons", 400},
      {"sql_index: comparisons with a unique index", 100},
      {"sql_predicate: loads changed", 1'300},
      {"sql_predicate: slots looked for", 500},
      {"sql_predicate: sums read", 280},
      {"sql_replace: replaced", 600},
      {"sql_replace: touched", 650},
      {"sql_replace: looked", 850},
      {"sql_bulk: increments", 200},
      {"sql_bulk: children inserted", 80},
      {"sql_bulk: parents replaced", 150},
      {"spill files", 1000},
      {"nodes added", 5},
      {"runs that begin at format 8", 14},
      {"upgrades from format 8", 5},
      {"keys: operations", 400},
      {"fence: written", 40},
      {"watch: changes", 300},
      {"watch: seen", 600},
      {"watch: compactions", 20},
      {"runs with regions", 40},
      {"regions lost", 2},
      {"goals that cannot be met", 10},
      {"goals met", 100},
      {"non-voters at rest", 55},
      {"commits checked beside non-voters", 900},
      {"confined rows seen in a log entry", 2'900},
      {"confined rows seen in a snapshot", 650},
      {"tablespaces: altered", 7},
      {"tablespaces: tables moved", 17},
      {"tablespaces: dropped", 9},
      {"sql_regions: rates read", 200},
      {"sql_regions: prices changed", 55},
      {"sql_regions: transfers", 50},
      {"sql_regions: stale totals read", 35},
  };
  return least;
}

TEST(SimSeeds, DrawnFaults) {
  Counters counted;
  EXPECT_EQ(RunSeeds(1, ScaledSeeds(200), {"all"}, {"all"}, &counted), 0);
  for (const auto& [what, least] : SeenAtLeast()) {
    if (IsShortRun() && least <= 2) continue;  // too rare for a quarter of the seeds
    EXPECT_GE(counted[what], ScaledMinimum(least)) << what;
  }
  for (size_t i = 0; i < txn::kCommitRoutes; ++i) {
    const std::string route(txn::RouteName(static_cast<txn::CommitRoute>(i)));
    EXPECT_GT(counted["commit route: " + route], 0U) << route;
  }
  for (const std::string& fault : FaultNames()) {
    // It strikes once in a run at most.
    EXPECT_GE(counted["faults: " + fault], ScaledMinimum(fault == "corrupt" ? 4 : 17)) << fault;
  }
}

TEST(SimSeeds, FewEnoughForSanitizers) {
  EXPECT_EQ(RunSeeds(301, 6), 0);
  EXPECT_EQ(RunSeeds(311, 6, {"crash", "split", "merge", "join", "decommission"}), 0);
}

TEST(SimSeeds, RealTimeOrderWithoutASetting) {
  const std::string reversed = "append: commits below an earlier one";
  Counters ordered;
  EXPECT_EQ(RunSeeds(38001, ScaledSeeds(12), {"offset", "split"}, {"append_ordered"}, &ordered), 0);
  EXPECT_EQ(ordered[reversed], 0U);
  Counters impatient;
  for (uint64_t seed = 38001; seed < 38041 && impatient[reversed] == 0; ++seed) {
    RunSeeds(seed, 1, {"offset", "split"}, {"append_impatient"}, &impatient);
  }
  EXPECT_GT(impatient[reversed], 0U);
  const Names faults = {"offset", "skew", "strobe", "jump", "crash", "pause", "partition"};
  EXPECT_EQ(RunSeeds(38051, ScaledSeeds(12), faults, {"append_ordered"}), 0);
}

TEST(SimSeeds, ClocksThatAreFarOffAndComeBack) {
  const Names workloads = {"register", "append_strict"};
  EXPECT_EQ(RunSeeds(38101, ScaledSeeds(8), {"ahead", "step"}, workloads), 0);
  EXPECT_EQ(RunSeeds(38201, ScaledSeeds(8), {"ahead", "step", "delay", "crash"}, workloads), 0);
}

TEST(SimSeeds, ClocksBeyondTheBound) {
  EXPECT_EQ(RunSeeds(1001, ScaledSeeds(40), {"jump", "skew", "crash"}, {"register"}), 0);
}

// Nodes within the bound of true time, and not of each other: 5001 and 5110 read the past when that
// was enough to serve.
TEST(SimSeeds, ClocksThatSpread) {
  EXPECT_EQ(RunSeeds(5001, 10, {"spread", "skew"}, {"register"}), 0);
  EXPECT_EQ(RunSeeds(5105, 10, {"spread", "skew"}, {"register"}), 0);
}

TEST(SimSeeds, HealthBesideBrokenLinksAndClocksThatWereAhead) {
  Counters counted;
  EXPECT_EQ(
      RunSeeds(19001, ScaledSeeds(12), {"link", "ahead", "crash", "split"}, {"register"}, &counted),
      0);
  EXPECT_GE(counted["health checks: served"], ScaledMinimum(100));
  EXPECT_GE(counted["health checks: not served"], ScaledMinimum(20));
}

// Who is handed leadership begins where the old leader says that it has served.
TEST(SimSeeds, LeadershipHandedOver) {
  EXPECT_EQ(RunSeeds(6001, ScaledSeeds(20), {"drain", "spread", "strobe", "pause"},
                     {"register", "append"}),
            0);
}

// What the weaker levels promise, too, while locks are lost with leases.
TEST(SimSeeds, WeakerLevels) {
  const Names faults = {"crash", "pause", "partition", "drain", "weather", "slowdisk"};
  for (const std::string workload : {"sql_append_repeatable_read", "sql_append_read_committed"}) {
    Counters counted;
    EXPECT_EQ(RunSeeds(8001, ScaledSeeds(15), faults, {workload}, &counted), 0);
    EXPECT_GE(counted[workload + ": transactions"], ScaledMinimum(300));
  }
}

TEST(SimSeeds, ConflictsByColumn) {
  const Names faults = {"split", "crash", "pause", "weather", "skew", "drain"};
  Counters counted;
  EXPECT_EQ(RunSeeds(17001, ScaledSeeds(12), faults, {"sql_columns"}, &counted), 0);
  EXPECT_GE(counted["sql_columns: transactions"], ScaledMinimum(600));
  EXPECT_GE(counted["reservation waits"], ScaledMinimum(5));
  for (const std::string_view event : {"exclusive read waits", "lock waits", "write waits",
                                       "cycles at a locker", "cycles at a reservation"}) {
    EXPECT_GT(counted["reservations: " + std::string(event)], 0U) << event;
  }
}

TEST(SimSeeds, RunsOfInserts) {
  const Names faults = {"split", "crash", "pause", "weather", "skew", "drain"};
  Counters counted;
  EXPECT_EQ(RunSeeds(31001, ScaledSeeds(12), faults, {"sql_runs"}, &counted), 0);
  EXPECT_GE(counted["sql_runs: duplicates refused"], ScaledMinimum(50));
  EXPECT_GE(counted["gap locks"], ScaledMinimum(100));
  EXPECT_GE(counted["gap locks: keys recalled"], ScaledMinimum(20));
}

TEST(SimSeeds, SnapshotsHaveTheCountersOfTheirRows) {
  const Names faults = {"split", "crash", "weather", "skew", "drain"};
  Counters counted;
  EXPECT_EQ(RunSeeds(32001, ScaledSeeds(12), faults, {"sql_numbered"}, &counted), 0);
  EXPECT_GE(counted["sql_numbered: snapshots checked"], ScaledMinimum(500));
}

TEST(SimSeeds, JobQueues) {
  const Names faults = {"split", "crash", "pause", "weather", "skew", "drain"};
  Counters counted;
  EXPECT_EQ(RunSeeds(18001, ScaledSeeds(12), faults, {"sql_queue"}, &counted), 0);
  EXPECT_GE(counted["sql_queue: jobs finished"], ScaledMinimum(500));
}

TEST(SimSeeds, ScheduledJobs) {
  const Names faults = {"crash", "pause", "partition", "jump", "skew", "split"};
  Counters counted;
  EXPECT_EQ(RunSeeds(23001, 2, faults, {"sql_cron"}, &counted), 0);
  EXPECT_GE(counted["sql_cron: runs"], 10U);
  EXPECT_GT(counted["sql_cron: runs abandoned"], 0U);
}

// Ranges that are split between the rows of registers, while everything else may happen.
TEST(SimSeeds, Splits) {
  const Names faults = {"split", "crash", "pause", "partition", "slowdisk", "weather", "drain"};
  Counters counted;
  EXPECT_EQ(RunSeeds(7001, ScaledSeeds(40), faults, {"register"}, &counted), 0);
  EXPECT_GE(counted["faults: split"], ScaledMinimum(40));
}

// Large commits over several ranges, whose leaseholders have restarted since a node was lost.
TEST(SimSeeds, LargeCommitsWithANodeLost) {
  Counters counted;
  EXPECT_EQ(RunSeeds(9001, ScaledSeeds(20), {"lose", "split"}, {"sql_bulk"}, &counted), 0);
  EXPECT_GE(counted["sql_bulk: increments"], ScaledMinimum(400));
  EXPECT_GE(counted["faults: lose"], ScaledMinimum(40));
}

TEST(SimSeeds, LargeChangesLockTheTableAtEveryLevel) {
  Counters counted;
  const SimOptions options = {.seed = 20001,
                              .seeds = 3,
                              .ops = 120,
                              .faults = {"crash", "split", "drain"},
                              .workloads = {"sql_table_lock"}};
  EXPECT_EQ(RunSim(options, &counted), 0);
  for (const std::string level : {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}) {
    EXPECT_GT(counted["sql_table_lock: locked at " + level], 0U) << level;
  }
}

TEST(SimSeeds, RequestsEndWhileFaultsLast) {
  Counters counted;
  const SimOptions options = {
      .seed = 21001,
      .seeds = 6,
      .workloads = {"register", "bank", "sql_bank", "sql_register", "sql_index", "sql_bulk"},
      .hold_faults = true};
  EXPECT_EQ(RunSim(options, &counted), 0);
  EXPECT_GT(counted["seconds waited under held faults"], 0U);
}

TEST(SimSeeds, ReplaysBeyondTheLockLimitEnd) {
  Counters counted;
  EXPECT_EQ(RunSim({.seed = 726052692, .hold_faults = true}, &counted), 0);
}

TEST(SimSeeds, CoordinationCallsEndWhileFaultsLast) {
  Counters counted;
  const SimOptions options = {
      .seed = 21015, .seeds = 6, .workloads = {"keys", "fence", "watch"}, .hold_faults = true};
  EXPECT_EQ(RunSim(options, &counted), 0);
  EXPECT_GT(counted["seconds waited under held faults"], 0U);
}

// Replicas move, and are destroyed, while ranges split and nodes crash.
TEST(SimSeeds, NodesComeAndGo) {
  const Names faults = {"join", "decommission", "zone", "split", "crash", "partition"};
  Counters counted;
  EXPECT_EQ(RunSeeds(10001, ScaledSeeds(20), faults, {"register", "sql_bank"}, &counted), 0);
  EXPECT_GE(counted["nodes decommissioned"], ScaledMinimum(10));
  EXPECT_GE(counted["planner orders"], ScaledMinimum(200));
}

// The gateways learn of range 1 while it has one replica, and then that node is lost.
TEST(SimSeeds, TheFirstRangeIsFoundAfterItsKnownReplicasAreGone) {
  EXPECT_EQ(RunSeeds(200174, 1), 0);
}

TEST(SimSeeds, NodesFindEachOtherAfterAllThoseToJoinAreGone) {
  EXPECT_EQ(RunSeeds(2029, 1, {"crash", "split", "merge", "join", "decommission", "lose"}), 0);
}

TEST(SimSeeds, ARecordOutlivesAllIntentsOfACondensedWriteSet) {
  EXPECT_EQ(RunSeeds(502039, 1), 0);
}

TEST(SimSeeds, NoVoterIsRemovedJustAfterAZoneIsLost) {
  EXPECT_EQ(RunSeeds(732219, 1), 0);
}

TEST(SimSeeds, FaultsBeginAlthoughBackgroundJobsKeepWriting) {
  EXPECT_EQ(RunSeeds(1390015, 1, {"all"}, {"sql_stream", "history"}), 0);
}

TEST(SimSeeds, LogMaintenanceEndsAfterTheLastSlot) {
  EXPECT_EQ(RunSeeds(731796240, 1, {"all"}, {"sql_stream"}), 0);
}

TEST(SimSeeds, Merges) {
  const Names faults = {"merge", "split", "join", "crash", "pause", "weather", "skew"};
  Counters counted;
  EXPECT_EQ(RunSeeds(11001, ScaledSeeds(40), faults, {"register", "bank"}, &counted), 0);
  EXPECT_GE(counted["replicas of merged ranges"], ScaledMinimum(30));
}

TEST(SimSeeds, LoadsSplitAhead) {
  const Names faults = {"join", "merge", "crash", "weather"};
  Counters counted;
  // One seed in five places a load. Two of the first four do, so a short run has one to spare.
  EXPECT_EQ(RunSeeds(14005, ScaledSeeds(16), faults, {"sql_replace", "sql_index"}, &counted), 0);
  EXPECT_GE(counted["ranges placed for loads"], ScaledMinimum(10));
}

TEST(SimSeeds, StreamsKeepACopy) {
  const Names faults = {"crash", "pause", "partition", "split", "skew", "weather"};
  Counters counted;
  EXPECT_EQ(RunSeeds(15001, 6, faults, {"sql_stream"}, &counted), 0);
  EXPECT_GE(counted["sql_stream: applied"], 100U);
  EXPECT_GE(counted["sql_stream: maintained"], 5U);
}

TEST(SimSeeds, StreamsAndBuildsKeepRowsInTheirRegions) {
  Counters counted;
  const SimOptions options = {.seed = 24001,
                              .seeds = 3,
                              .ops = 200,
                              .faults = {"region", "alter", "movetable", "split"},
                              .workloads = {"sql_regions", "sql_stream", "sql_index"}};
  EXPECT_EQ(RunSim(options, &counted), 0);
  EXPECT_GE(counted["sql_stream: applied"], 10U);
  EXPECT_GE(counted["sql_stream: compared operations"], 1U);
  EXPECT_GE(counted["sql_index: schema changes"], 5U);
}

TEST(SimSeeds, VectorIndexesMatchTheirRows) {
  Counters counted;
  EXPECT_EQ(RunSeeds(17001, ScaledSeeds(6), {"all"}, {"sql_vector"}, &counted), 0);
  EXPECT_GE(counted["sql_vector: row changes"], ScaledMinimum(200));
  EXPECT_GE(counted["sql_vector: searches"], ScaledMinimum(100));
}

TEST(SimSeeds, FullDisks) {
  Counters counted;
  EXPECT_EQ(
      RunSeeds(16001, 6, {"fulldisk", "crash", "split"}, {"sql_bank", "sql_stream"}, &counted), 0);
  EXPECT_GE(counted["sqlstate 53100"], 10U);
}

TEST(SimSeeds, AuditsReplaceACorruptReplica) {
  Counters counted;
  EXPECT_EQ(RunSeeds(12001, 16, {"corrupt", "split", "crash"}, {"bank"}, &counted), 0);
  EXPECT_GE(counted["audit differences"], 2U);
}

// Followers answer reads of the past, and with a read lease those of the present.
TEST(SimSeeds, ReadsAtFollowers) {
  const Names faults = {"crash", "pause", "partition", "drain", "split", "skew"};
  Counters counted;
  EXPECT_EQ(RunSeeds(13001, ScaledSeeds(10), faults, {"reference", "history"}, &counted), 0);
  EXPECT_GE(counted["follower reads"], ScaledMinimum(200));
  EXPECT_GE(counted["read leases recalled"], ScaledMinimum(5));
  EXPECT_GE(counted["quorums completed by gateways"], ScaledMinimum(5));
  EXPECT_GE(counted["history: reads"], ScaledMinimum(100));
}

// Transactions that wait for locks while their nodes stop to trust their clocks.
TEST(SimSeeds, ClocksBeyondTheBoundUnderSchemaChanges) {
  EXPECT_EQ(RunSeeds(3001, ScaledSeeds(6), {"jump", "skew", "weather"}, {"sql_index"}), 0);
}

}  // namespace
}  // namespace steno::sim
