// A test fixture with a simulated cluster of three nodes and no faults.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "base/log_options.h"
#include "sim/cluster.h"
#include "sim/convergence.h"

namespace steno::sim {

class ThreeNodesTest : public testing::Test {
 protected:
  ThreeNodesTest() : ThreeNodesTest({.tuning = {}, .segment_bytes = 1 << 20}) {}
  explicit ThreeNodesTest(const ClusterOptions& options)
      : cluster_(&scheduler_, &network_, options, Rng(2),
                 [](const std::string& what) { ADD_FAILURE() << what; }) {
    InitLog({.level = LogLevel::kOff});
    cluster_.Start();
    Convergence convergence(&scheduler_, &cluster_);
    EXPECT_TRUE(convergence.WaitForReplicas(60 * kNsPerSecond));
  }
  ~ThreeNodesTest() override { cluster_.CrashAll(); }

  // A node that has to ask another one for rows.
  int Follower() {
    const auto status = cluster_.Status(0);
    return status.has_value() && status->serves ? 1 : 0;
  }
  int Leaseholder() {
    int n = 0;
    while (!cluster_.Status(n).value_or(store::RangeStatus()).serves) ++n;
    return n;
  }
  void Run(int n, Task<void> task) {
    const auto done = std::make_shared<bool>(false);
    const auto run = [](Task<void> all, std::shared_ptr<bool> ended) -> Task<void> {
      co_await all;
      *ended = true;
    };
    cluster_.SpawnClient(n, run(std::move(task), done));
    while (!*done) scheduler_.RunNext();
  }

  static Task<void> Ask(SqlConnection* sql, std::string text, std::shared_ptr<std::string> result) {
    const SqlAnswer answer = co_await sql->Run(std::move(text));
    if (!answer.has_value()) {
      *result = answer.error().message;
    } else {
      *result = answer->rows.empty() ? answer->tag : answer->rows[0][0].value_or("NULL");
    }
  }
  // The result is the first value, the tag or the error; empty while the statement runs.
  std::shared_ptr<std::string> Start(int n, std::string text) {
    auto result = std::make_shared<std::string>();
    cluster_.SpawnClient(n, Ask(cluster_.gateway(n, 1).sql, std::move(text), result));
    return result;
  }
  std::string Sql(int n, std::string text) {
    const auto result = Start(n, std::move(text));
    while (result->empty()) scheduler_.RunNext();
    return *result;
  }
  void Wait(int64_t ns) { scheduler_.RunUntil(scheduler_.now_ns() + ns); }

  SimScheduler scheduler_;
  SimNetwork network_{&scheduler_, Rng(1)};
  SimCluster cluster_;
};

}  // namespace steno::sim
