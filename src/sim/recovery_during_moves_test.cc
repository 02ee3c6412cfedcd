// A recovery leaves no key without a range, although a survivor has missed splits and moves.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/recovery_test_util.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class RecoveryDuringMoves : public ThreeNodesTest, public testing::WithParamInterface<uint64_t> {
 protected:
  RecoveryDuringMoves() { cluster_.AddMachine(); }
  ~RecoveryDuringMoves() override { cluster_.CrashAll(); }

  bool HasCatalog(int n) {
    const auto status = cluster_.Status(n);
    return status.has_value() && status->descriptor.FindNode(SimCluster::id(n)) != nullptr;
  }
  void WaitUpTo(int64_t ms) { Wait(rng_.Between(0, ms) * kNsPerMs); }

  Rng rng_{GetParam()};
  SimRecovery recovery_{&scheduler_, &cluster_};
};

TEST_P(RecoveryDuringMoves, ServesAllKeys) {
  // The new node gets replicas of these ranges, and so of those that are split from them.
  ASSERT_EQ(Sql(0, "CREATE TABLE other (id int PRIMARY KEY)"), "CREATE TABLE");
  ASSERT_EQ(Sql(0, fmt::format("ALTER TABLE other SPLIT AT VALUES (1), ({})", rng_.Between(1, 2))),
            "ALTER TABLE");
  WaitUpTo(10'000);
  ASSERT_EQ(Sql(0, fmt::format("CREATE TABLE t (id int PRIMARY KEY) WITH (num_replicas = {})",
                               rng_.Chance(2, 3) ? 1 : 3)),
            "CREATE TABLE");
  Wait(100 * kNsPerMs);
  WaitUpTo(4'000);
  std::vector<int> with_catalog;
  int spare = -1;
  for (const int n : cluster_.members()) {
    if (HasCatalog(n)) {
      with_catalog.push_back(n);
    } else {
      spare = n;
    }
  }
  if (spare < 0) GTEST_SKIP() << "the catalog is moving";
  const int behind = with_catalog[rng_.Between(0, std::ssize(with_catalog) - 1)];
  cluster_.Crash(behind, CrashKind::kProcess);
  const auto split =
      Start(spare, "ALTER TABLE t SPLIT AT VALUES (1), (2), (3), (4), (5), (6), (7), (8), (9)");
  WaitUpTo(20'000);
  for (const int n : with_catalog) {
    if (n != behind) cluster_.Lose(n);
  }
  recovery_.Restart(behind);
  WaitUpTo(3'000);

  ASSERT_EQ(recovery_.Run().status(), absl::OkStatus());
  // The next statement uses the same session, which runs only one at a time.
  for (int i = 0; i < 1200 && split->empty(); ++i) Wait(100 * kNsPerMs);
  ASSERT_FALSE(split->empty());
  EXPECT_EQ(Sql(spare, "INSERT INTO t SELECT generate_series(0, 9)"), "INSERT 0 10");
  EXPECT_EQ(Sql(behind, "SELECT count(*) FROM t"), "10");
}

// About one seed in 25 needs a second round.
INSTANTIATE_TEST_SUITE_P(Seeds, RecoveryDuringMoves, testing::Range<uint64_t>(0, 125),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace steno::sim
