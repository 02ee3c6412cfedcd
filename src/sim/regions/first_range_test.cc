// A statement that asks to survive a region succeeds only once range 1 survives one too.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/cluster_format.h"
#include "sim/regions/regions_test_util.h"

namespace steno::sim {
namespace {

// Nodes 0 to 2 are in region a, node 3 is in b and node 4 in c. The parameter has the tiers.
class FirstRangeSurvives : public ThreeRegionsTest,
                           public testing::WithParamInterface<const char*> {
 protected:
  static ClusterOptions WithLargeHome(ClusterFormat format) {
    ClusterOptions options = {.nodes = 5, .tuning = {}, .segment_bytes = 1 << 20};
    options.format = static_cast<int64_t>(format);
    for (const char region : std::string("aaabc")) {
      std::string locality = GetParam();
      std::ranges::replace(locality, 'R', region);
      std::ranges::replace(locality, 'N', static_cast<char>('0' + options.localities.size()));
      options.localities.push_back(std::move(locality));
    }
    return options;
  }
  explicit FirstRangeSurvives(ClusterFormat format = kNewestFormat)
      : ThreeRegionsTest(WithLargeHome(format)) {
    Must(0, "CREATE TABLE t (n int); INSERT INTO t VALUES (0)");
  }

  void ExpectWritesWithoutTheHome() {
    for (int n = 0; n < 3; ++n) {
      if (cluster_.running(n)) cluster_.Crash(n, CrashKind::kPowerCut);
    }
    Wait(10 * kNsPerSecond);
    Must(3, "UPDATE t SET n = 1");
  }
};

TEST_P(FirstRangeSurvives, WhenTheStatementReturns) {
  Must(0, "ALTER TABLESPACE pg_default SET (regions = 'a')");
  Must(0, "ALTER TABLESPACE pg_default SET (regions = 'a,b,c', home = 'a', survive = 'region')");
  ExpectWritesWithoutTheHome();
}

TEST_P(FirstRangeSurvives, IfANodeWasDown) {
  Must(0, "ALTER TABLESPACE pg_default SET (regions = 'a')");
  cluster_.Crash(2, CrashKind::kPowerCut);
  Wait(10 * kNsPerSecond);
  Must(0, "ALTER TABLESPACE pg_default SET (regions = 'a,b,c', home = 'a', survive = 'region')");
  ExpectWritesWithoutTheHome();
}

TEST_P(FirstRangeSurvives, ForAnotherTablespace) {
  Must(0, "ALTER TABLESPACE pg_default SET (regions = 'a')");
  cluster_.Crash(2, CrashKind::kPowerCut);
  Wait(10 * kNsPerSecond);
  Must(0, "ALTER TABLESPACE pg_default RESET (regions)");
  Must(0, "CREATE TABLESPACE wide WITH (survive = 'region')");
  Must(0, "ALTER TABLE t SET TABLESPACE wide");
  ExpectWritesWithoutTheHome();
}

TEST_P(FirstRangeSurvives, OrTheStatementIsRefused) {
  constexpr char kConfine[] = "ALTER TABLESPACE pg_default SET (regions = 'a,b')";
  constexpr char kCreate[] = "CREATE TABLESPACE wide WITH (regions = 'a,b,c', survive = 'region')";
  Must(0, kConfine);
  EXPECT_EQ(StateOf(0, kCreate), "22023");
  Must(0, "ALTER TABLESPACE pg_default RESET (regions)");
  Must(0, kCreate);
  EXPECT_EQ(StateOf(0, kConfine), "22023");
}

INSTANTIATE_TEST_SUITE_P(Tiers, FirstRangeSurvives,
                         testing::Values("region=R,zone=N", "zone=N,region=R", "rack=N,region=R"));

class FirstRangeAtFormat8 : public FirstRangeSurvives {
 protected:
  FirstRangeAtFormat8() : FirstRangeSurvives(ClusterFormat::kEighth) {}

  // Runs `statement`, which must not wait for a goal that range 1 gets only after finalizing.
  void ExpectGoalOnlyAfterFinalizing(const std::string& statement) {
    Must(0, statement);
    Wait(5 * kNsPerSecond);
    EXPECT_EQ(cluster_.Status(Leaseholder())->descriptor.goal.survive, kv::Survive::kUnset);
    Must(0, "ALTER SYSTEM SET steno.format = 9");
    Wait(5 * kNsPerSecond);
    EXPECT_EQ(cluster_.Status(Leaseholder())->descriptor.goal.survive, kv::Survive::kRegion);
  }
};

TEST_P(FirstRangeAtFormat8, IgnoresTheGoalOfTheDefault) {
  constexpr char kAlter[] = "ALTER TABLESPACE pg_default SET (home = 'a', survive = 'region')";
  ExpectGoalOnlyAfterFinalizing(kAlter);
  Must(0, kAlter);
  ExpectWritesWithoutTheHome();
}

TEST_P(FirstRangeAtFormat8, IgnoresTheGoalOfAnotherTablespace) {
  ExpectGoalOnlyAfterFinalizing("CREATE TABLESPACE wide WITH (survive = 'region')");
}

INSTANTIATE_TEST_SUITE_P(Tiers, FirstRangeAtFormat8, testing::Values("region=R,zone=N"));

}  // namespace
}  // namespace steno::sim
