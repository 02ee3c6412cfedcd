#include "health/placements.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "kv/api/keys.h"

namespace steno::health {
namespace {

using testing::HasSubstr;

// Nodes 1 to 3 are in the zones of region a, 4 is in b, and 5 in c.
class Placements : public testing::Test {
 protected:
  Placements() {
    for (const char* locality : {"region=a,zone=1", "region=a,zone=2", "region=a,zone=3",
                                 "region=b,zone=1", "region=c,zone=1"}) {
      const kv::NodeId id(static_cast<uint32_t>(nodes_.size()) + 1);
      nodes_.push_back({id, /*running=*/true, std::vector<ReplicaReport>(), locality});
      records_[id].locality = locality;
    }
  }

  // One range for the whole tablespace. The first voter has its lease.
  void AddRange(kv::TablespaceId tablespace, const kv::PlacementGoal& goal,
                const std::vector<uint32_t>& voters, const std::vector<uint32_t>& non_voters = {}) {
    const auto count = static_cast<uint32_t>(voters.size());
    ReplicaReport report{.descriptor = {},
                         .leader = true,
                         .serves = true,
                         .voters_current = count,
                         .voters_wanted = count};
    range::RangeDescriptor& descriptor = report.descriptor;
    descriptor.id = kv::RangeId(tablespace);
    descriptor.span = kv::keys::TablespaceSpan(tablespace);
    descriptor.goal = goal;
    descriptor.replication_factor = count == 3 ? 0 : count;
    for (const uint32_t node : voters) {
      descriptor.replicas.push_back({.node = kv::NodeId(node), .id = raft::ReplicaId(node)});
    }
    for (const uint32_t node : non_voters) {
      descriptor.replicas.push_back({.node = kv::NodeId(node),
                                     .id = raft::ReplicaId(node),
                                     .learner = true,
                                     .non_voter = true});
    }
    std::optional<std::vector<ReplicaReport>>& held = nodes_[voters[0] - 1].replicas;
    if (held.has_value()) held->push_back(report);
  }

  void Stop(uint32_t node) {
    nodes_[node - 1].running = false;
    nodes_[node - 1].replicas.reset();
  }

  ClusterHealth Health() const { return Assess(nodes_, records_); }

  std::string Problems() const {
    std::string text;
    for (const PlacementProblem& problem : FindPlacementProblems(Health(), {{100, "eu"}})) {
      text += problem.what + ". " + problem.remedy + "\n";
    }
    return text;
  }

  std::vector<NodeFacts> nodes_;
  kv::NodeRecords records_;
};

TEST_F(Placements, ARangeThatStaysAtHomeIsNotPoorlySpread) {
  AddRange(100, {.home = "a", .survive = kv::Survive::kZone}, {1, 2, 3});
  AddRange(101, {.regions = {"a"}}, {1, 2, 3});
  EXPECT_EQ(Health().CountPoorlySpread(), 0U);
  EXPECT_EQ(Problems(), "");
  AddRange(102, {}, {1, 2, 3});
  EXPECT_EQ(Health().CountPoorlySpread(), 1U);
}

TEST_F(Placements, ThousandsOfTablespacesShareALine) {
  for (kv::TablespaceId id = 100; id < 2100; ++id) AddRange(id, {.home = "a"}, {4, 1, 5});
  EXPECT_EQ(Health().Count(kv::PlacementViolation::Kind::kLeaseAwayFromHome), 2000U);
  ASSERT_EQ(FindPlacementProblems(Health(), {}).size(), 1U);
  EXPECT_THAT(Problems(), HasSubstr(" and 1995 more is not met by range 1000 and 1999 more (lease "
                                    "away from home: its lease is on node 4, outside a)"));
}

TEST_F(Placements, TheRemedyDependsOnTheNodes) {
  AddRange(100, {.home = "b"}, {1, 4, 5});
  EXPECT_THAT(Problems(), HasSubstr("placement of tablespace eu is not met by range 100 ("));
  EXPECT_THAT(Problems(), HasSubstr("move by themselves"));
  Stop(4);
  EXPECT_THAT(Problems(), HasSubstr("a node that is down"));
  records_[kv::NodeId(4)].status = kv::NodeStatus::kDecommissioning;
  EXPECT_THAT(Problems(), HasSubstr("No node was started with region=b"));
}

TEST_F(Placements, RegionsCanBlockADecommission) {
  AddRange(100, {.regions = {"a"}}, {1, 2, 3});
  AddRange(101, {.regions = {"a", "b"}}, {1, 2, 3});
  records_[kv::NodeId(3)].status = kv::NodeStatus::kDecommissioning;
  ASSERT_EQ(FindPlacementProblems(Health(), {}).size(), 1U);
  EXPECT_THAT(Problems(),
              HasSubstr("decommissioning of node 3 is blocked by tablespace eu: too few "
                        "other nodes run in a for range 100."));
}

TEST_F(Placements, ANodeWithoutARecordIsNotTakenToBeOutside) {
  AddRange(100, {.regions = {"a"}}, {1, 2, 4});
  EXPECT_THAT(Problems(), HasSubstr("outside regions: node 4 has a replica outside a"));
  records_.erase(kv::NodeId(4));
  EXPECT_EQ(Problems(), "");
}

TEST_F(Placements, OnlyVotersCountForTheState) {
  AddRange(100, {.local_reads = kv::LocalReadMode::kFresh}, {1, 2, 3}, {4, 5});
  AddRange(101, {}, {1, 2, 3, 4, 5});
  Stop(4);
  Stop(5);
  const ClusterHealth health = Health();
  EXPECT_EQ(health.ranges[0].state, RangeState::kHealthy);
  EXPECT_EQ(health.ranges[0].voters_down, 0U);
  EXPECT_EQ(health.ranges[1].state, RangeState::kUnderReplicated);
  EXPECT_EQ(health.ranges[1].voters_current, 3U);
}

}  // namespace
}  // namespace steno::health
