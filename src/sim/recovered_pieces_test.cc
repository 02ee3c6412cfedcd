// A crash right after a replica has been divided by a recovery keeps the rows of all its pieces.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <vector>

#include "sim/recovery_test_util.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

// The parameter is the first of the quarters that are adopted. Only quarter 0 keeps the range's id.
class RecoveredPieces : public ThreeNodesTest, public testing::WithParamInterface<size_t> {
 protected:
  ~RecoveredPieces() override { cluster_.CrashAll(); }

  // Returns the ranges of node 0 that hold the keys from `start` on, in key order.
  std::vector<range::RangeDescriptor> RangesFrom(const kv::Key& start) {
    std::vector<range::RangeDescriptor> ranges;
    for (const store::RangeStatus& range : cluster_.Statuses(0)) {
      if (range.descriptor.span.end > start) ranges.push_back(range.descriptor);
    }
    std::ranges::sort(ranges, {}, [](const auto& range) { return range.span.start; });
    return ranges;
  }

  SimRecovery recovery_{&scheduler_, &cluster_};
};

TEST_P(RecoveredPieces, SurviveACrash) {
  ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY)"), "CREATE TABLE");
  ASSERT_EQ(Sql(0, "INSERT INTO t SELECT generate_series(0, 39)"), "INSERT 0 40");
  ASSERT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (0)"), "ALTER TABLE");
  Wait(5 * kNsPerSecond);
  // Node 0 misses these splits, and the others tell the test where they are.
  cluster_.Crash(0, CrashKind::kProcess);
  ASSERT_EQ(Sql(1, "ALTER TABLE t SPLIT AT VALUES (10), (20), (30)"), "ALTER TABLE");
  Wait(kNsPerSecond);
  std::vector<cluster::SurvivingReplica> quarters;
  for (const store::RangeStatus& range : cluster_.Statuses(1)) {
    quarters.push_back({.node = SimCluster::id(0), .descriptor = range.descriptor});
  }
  std::ranges::sort(quarters, {}, [](const auto& one) { return one.descriptor.span.start; });
  quarters.erase(quarters.begin(), quarters.end() - 4);
  cluster_.Lose(1);
  cluster_.Lose(2);
  recovery_.Restart(0);
  Wait(5 * kNsPerSecond);

  std::vector<range::RangeDescriptor> pieces;
  for (const cluster::RecoveredRange& range : cluster::PlanRecovery(
           {quarters[GetParam()], quarters[GetParam() + 2]}, {SimCluster::id(0)}, 0)) {
    if (range.source != nullptr) pieces.push_back(range.descriptor);
  }
  std::ranges::sort(pieces, {}, [](const auto& piece) { return piece.span.start; });
  cluster::RecoveryHost& host = recovery_;
  ASSERT_EQ(host.Adopt(pieces), absl::OkStatus());
  cluster_.Crash(0, CrashKind::kPowerCut);
  recovery_.Restart(0);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(RangesFrom(quarters[0].descriptor.span.start), pieces);

  ASSERT_EQ(recovery_.Run().status(), absl::OkStatus());
  EXPECT_EQ(Sql(0, "SELECT count(*) FROM t"), "20");
  EXPECT_EQ(Sql(0, "SELECT min(id) FROM t"), GetParam() == 0 ? "0" : "10");
}

INSTANTIATE_TEST_SUITE_P(FirstQuarter, RecoveredPieces, testing::Values(0, 1));

}  // namespace
}  // namespace steno::sim
