// What a node that has just started knows of tables when it plans its first statements.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "base/log_options.h"
#include "sim/cluster.h"
#include "sim/convergence.h"

namespace steno::sim {
namespace {

constexpr int kPlanningClient = 1;
// Without statistics a condition on `a` promises few rows.
constexpr const char* kExplain =
    "EXPLAIN SELECT count(*) FROM t JOIN u ON u.id = t.b WHERE t.a = 1";

class FirstPlan : public testing::Test {
 protected:
  FirstPlan() {
    InitLog({.level = LogLevel::kOff});
    cluster_.Start();
    WaitForReplicas();
  }
  ~FirstPlan() override { cluster_.CrashAll(); }

  void WaitForReplicas() {
    Convergence convergence(&scheduler_, &cluster_);
    EXPECT_TRUE(convergence.WaitForReplicas(60 * kNsPerSecond));
  }

  // What the statement gives, a line a row.
  std::string Run(int n, std::string text) {
    const auto out = std::make_shared<std::string>();
    const auto done = std::make_shared<bool>(false);
    const auto run = [](SqlConnection* sql, std::string statement,
                        std::shared_ptr<std::string> rows,
                        std::shared_ptr<bool> ended) -> Task<void> {
      const SqlAnswer answer = co_await sql->Run(std::move(statement));
      EXPECT_TRUE(answer.has_value()) << answer.error().message;
      if (answer.has_value()) {
        for (const auto& row : answer->rows) *rows += row.at(0).value_or("") + "\n";
      }
      *ended = true;
    };
    cluster_.SpawnClient(n,
                         run(cluster_.gateway(n, kPlanningClient).sql, std::move(text), out, done));
    while (!*done) scheduler_.RunNext();
    return *out;
  }

  SimScheduler scheduler_;
  SimNetwork network_{&scheduler_, Rng(1)};
  SimCluster cluster_{&scheduler_,
                      &network_,
                      {.tuning = {}, .segment_bytes = 1 << 20},
                      Rng(2),
                      [](const std::string& what) { ADD_FAILURE() << what; }};
};

TEST_F(FirstPlan, RestsOnStatisticsThatWereGatheredBefore) {
  Run(0, "CREATE TABLE t (id int PRIMARY KEY, a int, b int)");
  Run(0, "CREATE INDEX ON t (a)");
  Run(0, "CREATE TABLE u (id int PRIMARY KEY, c text)");
  Run(0, "INSERT INTO t SELECT i, 1, i FROM generate_series(1, 400) i");
  Run(0, "INSERT INTO u SELECT i, 'text' FROM generate_series(1, 400) i");
  const std::string without = Run(0, kExplain);
  Run(0, "ANALYZE");
  const std::string with = Run(0, kExplain);
  EXPECT_NE(with, without) << "the plan does not tell whether there are statistics";
  cluster_.Crash(0, CrashKind::kPowerCut);
  cluster_.Restart(0);
  WaitForReplicas();
  EXPECT_EQ(Run(0, kExplain), with);
}

}  // namespace
}  // namespace steno::sim
