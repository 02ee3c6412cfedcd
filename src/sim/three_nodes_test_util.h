// A test fixture with a simulated cluster of three nodes and no faults.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "base/log.h"
#include "sim/cluster.h"
#include "sim/convergence.h"

namespace steno::sim {

class ThreeNodesTest : public testing::Test {
 protected:
  ThreeNodesTest() {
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

  SimScheduler scheduler_;
  SimNetwork network_{&scheduler_, Rng(1)};
  SimCluster cluster_{&scheduler_,
                      &network_,
                      {.tuning = {}, .segment_bytes = 1 << 20},
                      Rng(2),
                      [](const std::string& what) { ADD_FAILURE() << what; }};
};

}  // namespace steno::sim
