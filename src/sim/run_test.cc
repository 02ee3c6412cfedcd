#include "sim/run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/log_options.h"
#include "sim/append_history.h"
#include "sim/workload.h"

namespace steno::sim {
namespace {

using ::testing::IsEmpty;

SimOptions Quiet() {
  InitLog({.level = LogLevel::kOff});
  SimOptions options;
  options.print = false;
  return options;
}

void ExpectEveryWorkloadToProgress(uint64_t seed) {
  SimOptions options = Quiet();
  options.faults = {"none"};
  options.workloads = WorkloadNames();
  // Enough to draw the rarest operation below, which is one in 13 of its workload's.
  constexpr int kOpsPerWorkload = 150;
  options.ops = kOpsPerWorkload * static_cast<int>(options.workloads.size());
  SimReport report = RunSeed(options, seed);
  EXPECT_THAT(report.violations, IsEmpty());
  // At distance that run reaches its time limit after a third of the operations.
  for (const std::string& workload : WorkloadNames()) {
    options.workloads = {workload};
    options.ops = kOpsPerWorkload;
    SimReport alone = RunSeed(options, seed);
    EXPECT_THAT(alone.violations, IsEmpty()) << workload;
    report.counters.merge(alone.counters);
  }
  for (const char* what : {"bank: transfers",
                           "ring: moves",
                           "append: transactions",
                           "register: operations",
                           "unique: inserted",
                           "sql_bank: transfers",
                           "sql_bank: totals read row by row",
                           "sql_append: transactions",
                           "sql_register: operations",
                           "sql_unique: inserted",
                           "sql_index: schema changes",
                           "sql_index: row changes",
                           "sql_index: comparisons",
                           "sql_unique: counted",
                           "sql_predicate: loads changed",
                           "sql_predicate: slots looked for",
                           "sql_predicate: sums read",
                           "sql_replace: replaced",
                           "sql_replace: given up",
                           "ssts taken in",
                           "sql_replace: touched",
                           "sql_replace: looked",
                           "sql_bulk: increments",
                           "keys: operations",
                           "fence: written",
                           "watch: seen",
                           "history: reads"}) {
    EXPECT_TRUE(report.counters.contains(what)) << what;
  }
}

TEST(Sim, HealthyClusterViolatesNothing) {
  ExpectEveryWorkloadToProgress(1);
}

// This seed has round trips of 100 ms.
TEST(Sim, HealthyClusterMakesProgressAtDistance) {
  ExpectEveryWorkloadToProgress(8);
}

// A fault that no seed of few operations may draw, and last for long enough.
TEST(Sim, NodesWhoseDisksHangEndThemselves) {
  SimOptions options = Quiet();
  options.faults = {"stalldisk"};
  options.workloads = {"register"};
  options.ops = 2000;
  uint64_t noticed = 0;
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    const SimReport report = RunSeed(options, seed);
    EXPECT_THAT(report.violations, IsEmpty());
    const auto count = report.counters.find("hung disks noticed");
    if (count != report.counters.end()) noticed += count->second;
  }
  EXPECT_GT(noticed, 0u);
}

TEST(Sim, TheSameSeedIsTheSameRun) {
  const SimOptions options = Quiet();
  for (uint64_t seed : {3, 4, 5}) {
    const SimReport first = RunSeed(options, seed);
    const SimReport second = RunSeed(options, seed);
    EXPECT_EQ(first.trace_hash, second.trace_hash) << "seed " << seed;
    EXPECT_EQ(first.events, second.events) << "seed " << seed;
    EXPECT_EQ(first.counters, second.counters) << "seed " << seed;
  }
}

TEST(Sim, TheSameSeedIsTheSameRunInSql) {
  SimOptions options = Quiet();
  options.workloads = {"sql_bank",   "sql_append", "sql_register",
                       "sql_unique", "sql_index",  "sql_predicate"};
  for (uint64_t seed : {3, 4, 5}) {
    const SimReport first = RunSeed(options, seed);
    const SimReport second = RunSeed(options, seed);
    // Every statement and every answer is in the hash.
    EXPECT_EQ(first.trace_hash, second.trace_hash) << "seed " << seed;
    EXPECT_EQ(first.counters, second.counters) << "seed " << seed;
  }
}

TEST(Sim, OtherSeedsAreOtherRuns) {
  const SimOptions options = Quiet();
  EXPECT_NE(RunSeed(options, 6).trace_hash, RunSeed(options, 7).trace_hash);
}

// Each with a mistake that has to be found, and without it.
TEST(Sim, FindsMistakesOfWhoCoordinates) {
  SimOptions options = Quiet();
  options.faults = {"none"};
  for (const auto& [wrong, right, counter] :
       {std::tuple("unfenced", "fence", "fence: written"),
        std::tuple("keys_unchecked", "keys", "keys: operations"),
        std::tuple("history_skipping", "history", "history: changes consumed"),
        std::tuple("history_mistimed", "history", "follower reads"),
        std::tuple("sql_stream_skipping", "sql_stream", "sql_stream: applied"),
        std::tuple("watch_forgetful", "watch", "watch: seen")}) {
    options.workloads = {wrong};
    size_t found = 0;
    for (uint64_t seed = 1; seed <= 3; ++seed) found += RunSeed(options, seed).violations.size();
    EXPECT_GT(found, 0u) << wrong;
    options.workloads = {right};
    for (uint64_t seed = 1; seed <= 3; ++seed) {
      const SimReport report = RunSeed(options, seed);
      EXPECT_THAT(report.violations, IsEmpty());
      EXPECT_GT(report.counters.at(counter), 0u);
    }
  }
}

// A reader sees the second of two appends, but not the first. Runs without the commit wait have
// that too rarely, so SimSeeds.RealTimeOrderWithoutASetting compares their timestamps.
TEST(Sim, FindsCommitsOutOfRealTimeOrder) {
  std::vector<AppendTxn> history(3);
  for (AppendTxn& txn : history) txn.outcome = Outcome::kOk;
  history[0].reads.push_back({0, {}});
  history[0].appends.push_back({0, 1});
  history[1].reads.push_back({1, {}});
  history[1].appends.push_back({1, 2});
  history[1].began_ns = 20;
  history[2].reads.push_back({0, {}});
  history[2].reads.push_back({1, {2}});
  std::map<int64_t, std::vector<int64_t>> lists;
  lists[0].push_back(1);
  lists[1].push_back(2);
  history[0].ended_ns = 30;
  EXPECT_THAT(CheckAppends(history, lists), IsEmpty());
  history[0].ended_ns = 10;
  EXPECT_FALSE(CheckAppends(history, lists).empty());
}

TEST(Sim, RefusesNamesThatDoNotExist) {
  SimOptions options = Quiet();
  options.faults = {"meteor"};
  EXPECT_EQ(RunSim(options), 2);
}

}  // namespace
}  // namespace steno::sim
