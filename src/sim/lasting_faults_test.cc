// Faults of disks and zones that last, alone and in pairs. The nemesis ends its faults within
// seconds, so it cannot show that requests end, and that health is right, while they go on.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <tuple>

#include "kv/cluster/placement.h"
#include "server/services/health_service.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class LastingFaults : public ThreeNodesTest {
 protected:
  // See docs/guarantees.md.
  static constexpr int64_t kBoundNs = 30 * kNsPerSecond;
  static constexpr char kIncrement[] = "UPDATE t SET n = n + 1";

  explicit LastingFaults(int nodes = 3, int zones = 0)
      : ThreeNodesTest({.nodes = nodes,
                        .tuning = {},
                        .zones = zones,
                        .segment_bytes = 1 << 20,
                        .disks_fill = true}) {}

  void SetUp() override {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)");
    ASSERT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (2)"), "ALTER TABLE");
    Wait(10 * kNsPerSecond);
  }

  // Returns an empty string if there is no answer by then.
  std::string Await(const std::shared_ptr<std::string>& result, int64_t ns = kBoundNs) {
    const int64_t deadline_ns = scheduler_.now_ns() + ns;
    while (result->empty() && scheduler_.now_ns() < deadline_ns) scheduler_.RunNext();
    return *result;
  }
  static Task<void> Count(server::Node* node, size_t* unavailable) {
    const health::ClusterHealth health = co_await server::AssessCluster(node);
    *unavailable = health.CountUnavailable();
  }
  size_t UnavailableRanges(int n) {
    size_t unavailable = 0;
    Run(n, Count(&cluster_.node(n), &unavailable));
    return unavailable;
  }
};

enum class Harm : uint8_t { kNone, kFull, kExhausted, kDead };

class FaultPairs : public LastingFaults,
                   public testing::WithParamInterface<std::tuple<Harm, Harm>> {
 protected:
  void Strike(int n, Harm harm) {
    if (harm == Harm::kFull) cluster_.SetDiskLevel(n, DiskLevel::kFull);
    if (harm == Harm::kExhausted) cluster_.SetDiskLevel(n, DiskLevel::kExhausted);
    if (harm == Harm::kDead) cluster_.Crash(n, CrashKind::kPowerCut);
  }
};

TEST_P(FaultPairs, RequestsEndAndHealthAgreesWithThem) {
  const auto [first, second] = GetParam();
  const int victim = Leaseholder();
  const int gateway = (victim + 2) % 3;
  Strike(victim, first);
  Wait(5 * kNsPerSecond);
  Strike((victim + 1) % 3, second);
  Wait(5 * kNsPerSecond);
  const bool commits = first < Harm::kExhausted || second < Harm::kExhausted;
  const std::string answer = Await(Start(gateway, kIncrement));
  ASSERT_NE(answer, "");
  EXPECT_EQ(answer == "UPDATE 2", commits) << answer;
  EXPECT_EQ(UnavailableRanges(gateway) == 0, commits);

  for (const int n : cluster_.members()) {
    cluster_.SetDiskLevel(n, DiskLevel::kRoomy);
    if (!cluster_.running(n)) cluster_.Restart(n);
  }
  Wait(kRecoveryNs);
  EXPECT_EQ(Await(Start(gateway, kIncrement)), "UPDATE 2");
  EXPECT_EQ(Sql(gateway, "SELECT count(DISTINCT n) FROM t"), "1");
  EXPECT_EQ(UnavailableRanges(gateway), 0U);
}

INSTANTIATE_TEST_SUITE_P(All, FaultPairs,
                         testing::Combine(testing::Values(Harm::kFull, Harm::kExhausted),
                                          testing::Values(Harm::kNone, Harm::kFull,
                                                          Harm::kExhausted, Harm::kDead)));

TEST_F(LastingFaults, ACommitThatWaitsCanBeCancelled) {
  const int gateway = Leaseholder();
  ASSERT_EQ(Sql(gateway, "BEGIN; UPDATE t SET n = 1"), "UPDATE 2");
  for (const int n : cluster_.members()) {
    if (n != gateway) cluster_.SetDiskLevel(n, DiskLevel::kExhausted);
  }
  Wait(200 * kNsPerMs);
  const auto result = Start(gateway, "COMMIT");
  ASSERT_EQ(Await(result, kNsPerSecond), "");
  cluster_.CancelStatements(gateway);
  EXPECT_NE(Await(result, 4 * kNsPerSecond), "");
}

TEST_F(LastingFaults, ReadsSurviveARestartWhileAllDisksAreExhausted) {
  for (const int n : cluster_.members()) cluster_.SetDiskLevel(n, DiskLevel::kExhausted);
  Wait(5 * kNsPerSecond);
  const int leader = Leaseholder();
  cluster_.Crash(leader, CrashKind::kProcess);
  cluster_.Restart(leader);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Await(Start(leader, "SELECT count(*) FROM t")), "2");
}

TEST_F(LastingFaults, ANodeWithAnOlderImageCatchesUp) {
  const int gateway = Leaseholder();
  const int old = (gateway + 1) % 3;
  cluster_.Crash(old, CrashKind::kProcess);
  cluster_.SaveImage(old);
  cluster_.Restart(old);
  for (int i = 0; i < 20; ++i) ASSERT_EQ(Sql(gateway, kIncrement), "UPDATE 2");
  Wait(5 * kNsPerSecond);
  cluster_.Crash(old, CrashKind::kProcess);
  cluster_.RestoreImage(old);
  cluster_.Restart(old);
  Convergence convergence(&scheduler_, &cluster_);
  EXPECT_TRUE(convergence.WaitForReplicas(scheduler_.now_ns() + kRecoveryNs))
      << convergence.DescribeReplicas();
}

class FourNodes : public LastingFaults {
 protected:
  FourNodes() : LastingFaults(4) {}
};

TEST_F(FourNodes, AllRangesLeaveAnExhaustedDiskThatLedSome) {
  const int full = Leaseholder();
  cluster_.SetDiskLevel(full, DiskLevel::kExhausted);
  Wait(60 * kNsPerSecond);
  cluster_.Crash((full + 1) % 4, CrashKind::kPowerCut);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Await(Start((full + 2) % 4, kIncrement)), "UPDATE 2");
}

class UnequalZones : public LastingFaults {
 protected:
  UnequalZones() : LastingFaults(7, 3) {}
};

TEST_F(UnequalZones, NoneIsNeededWhileTheFactorChanges) {
  Wait(30 * kNsPerSecond);
  for (const std::string factor : {"5", "3"}) {
    Sql(0, "ALTER TABLE t SET (num_replicas = " + factor + ")");
    uint32_t voters = 0;
    for (int step = 0; step < 600; ++step) {
      Wait(kNsPerSecond / 20);
      for (const int n : cluster_.members()) {
        for (const store::RangeStatus& range : cluster_.Statuses(n)) {
          ASSERT_NE(cluster::CountVoters(range.descriptor), 4U) << range.descriptor.ToString();
          if (step < 599 || !range.serves || range.descriptor.id == store::kFirstRange) continue;
          voters = std::max(voters, cluster::CountVoters(range.descriptor));
        }
      }
    }
    EXPECT_EQ(std::to_string(voters), factor);
  }
}

// Zone 0 has nodes 0, 3 and 6, and the others one each.
TEST_F(UnequalZones, SurviveTheLossOfTheLargest) {
  for (const int n : {4, 5}) {
    Run(0, [](server::Node* node, kv::NodeId id) -> Task<void> {
      const auto record = co_await node->registry().SetDecommissioning(id, true);
      EXPECT_TRUE(record.has_value());
    }(&cluster_.node(0), SimCluster::id(n)));
  }
  Wait(60 * kNsPerSecond);
  ASSERT_EQ(cluster_.members().size(), 5U);
  for (const int n : {0, 3, 6}) cluster_.Crash(n, CrashKind::kPowerCut);
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(Await(Start(1, kIncrement)), "UPDATE 2");
}

}  // namespace
}  // namespace steno::sim
