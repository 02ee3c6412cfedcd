#include "kv/cluster/placement.h"

#include <gtest/gtest.h>

namespace steno::cluster {
namespace {

using kv::NodeId;
using raft::ConfChangeStepType;

range::RangeDescriptor OneReplica() {
  range::RangeDescriptor descriptor;
  descriptor.id = kv::RangeId(1);
  descriptor.replicas = {{.node = NodeId(1), .id = raft::ReplicaId(1)}};
  descriptor.next_replica_id = 2;
  return descriptor;
}

TEST(Placement, FiveReplicasMustNotPutAMajorityInOneLocation) {
  EXPECT_TRUE(AreFiveLessSafeThanThree({"z=a", "z=b", "z=c", "z=a", "z=a"}));
  EXPECT_TRUE(AreFiveLessSafeThanThree({"r=a,z=1", "r=b,z=1", "r=c,z=1", "r=a,z=2", "r=a,z=3"}));
  EXPECT_TRUE(AreFiveLessSafeThanThree({"r=a,z=1", "r=a,z=2", "r=a,z=3", "r=a,z=1", "r=a,z=1"}));
  EXPECT_FALSE(AreFiveLessSafeThanThree({"z=a", "z=b", "z=c", "z=a", "z=b"}));
  EXPECT_FALSE(AreFiveLessSafeThanThree({"z=a", "z=b", "z=a", "z=a", "z=a"}));
  EXPECT_FALSE(AreFiveLessSafeThanThree({"", "", "", "", ""}));
}

TEST(Placement, ARegionIsWiderThanItsZoneInAnyOrderOfTiers) {
  const std::vector<std::string> expected = {"region=a,zone=1", "region=a,rack=2,zone=1",
                                             "cloud=x,region=a,zone=1", ""};
  EXPECT_EQ(WithLikelyRegions({"zone=1,region=a", "rack=2,zone=1,region=a", expected[2], ""}),
            expected);
}

TEST(Placement, GrowsFromOneReplicaToThreeThroughLearners) {
  const std::set<NodeId> live = {NodeId(1), NodeId(2), NodeId(3), NodeId(4)};
  range::RangeDescriptor descriptor = OneReplica();
  std::vector<ConfChangeStepType> steps;
  while (auto change = NextReplicaChange(descriptor, live, {})) {
    ASSERT_EQ(change->steps.size(), 1u);
    steps.push_back(change->steps[0].type);
    EXPECT_EQ(change->after.generation, descriptor.generation + 1);
    descriptor = change->after;
  }
  EXPECT_EQ(steps, (std::vector{ConfChangeStepType::kAddLearner, ConfChangeStepType::kAddVoter,
                                ConfChangeStepType::kAddLearner, ConfChangeStepType::kAddVoter}));
  ASSERT_EQ(descriptor.replicas.size(), 3u);
  EXPECT_EQ(descriptor.replicas[2].node, NodeId(3));
  EXPECT_EQ(descriptor.next_replica_id, 4u);
}

TEST(Placement, DoesNothingWithoutALiveNodeToUse) {
  EXPECT_FALSE(NextReplicaChange(OneReplica(), {NodeId(1)}, {}).has_value());
}

TEST(Placement, DoesNotPromoteALearnerWhoseNodeIsDown) {
  range::RangeDescriptor descriptor = OneReplica();
  descriptor.replicas.push_back({.node = NodeId(2), .id = raft::ReplicaId(2), .learner = true});
  descriptor.replicas.push_back({.node = NodeId(3), .id = raft::ReplicaId(3)});
  EXPECT_FALSE(NextReplicaChange(descriptor, {NodeId(1), NodeId(3)}, {}).has_value());
}

range::RangeDescriptor ThreeReplicas() {
  range::RangeDescriptor descriptor = OneReplica();
  descriptor.replicas.push_back({.node = NodeId(2), .id = raft::ReplicaId(2)});
  descriptor.replicas.push_back({.node = NodeId(3), .id = raft::ReplicaId(3)});
  descriptor.next_replica_id = 4;
  return descriptor;
}

TEST(Placement, ReplacesAVoterThatIsGone) {
  const std::set<NodeId> live = {NodeId(1), NodeId(3), NodeId(4)};
  const auto added = NextReplicaChange(ThreeReplicas(), live, {NodeId(2)});
  ASSERT_TRUE(added.has_value());
  EXPECT_EQ(
      added->steps,
      (std::vector<raft::ConfChangeStep>{{ConfChangeStepType::kAddLearner, raft::ReplicaId(4)}}));
  EXPECT_FALSE(added->promoted.valid());

  // In one change, so that there are three voters all the time.
  const auto replaced = NextReplicaChange(added->after, live, {NodeId(2)});
  ASSERT_TRUE(replaced.has_value());
  EXPECT_EQ(replaced->steps,
            (std::vector<raft::ConfChangeStep>{{ConfChangeStepType::kAddVoter, raft::ReplicaId(4)},
                                               {ConfChangeStepType::kRemove, raft::ReplicaId(2)}}));
  EXPECT_EQ(replaced->promoted, raft::ReplicaId(4));
  EXPECT_EQ(replaced->after.FindNode(NodeId(2)), nullptr);
  EXPECT_TRUE(IsFullyReplicated(replaced->after));
  EXPECT_FALSE(NextReplicaChange(replaced->after, live, {NodeId(2)}).has_value());
}

TEST(Placement, CountsVotersThatAreThereAndThatShouldBe) {
  using Ids = std::set<raft::ReplicaId>;
  const auto count = [](const range::RangeDescriptor& descriptor, const Ids& current,
                        size_t nodes) {
    const VoterCount voters = CountCurrentVoters(descriptor, current, nodes);
    return std::pair(voters.current, voters.wanted);
  };
  const raft::ReplicaId one(1), two(2), three(3), four(4);
  EXPECT_EQ(count(OneReplica(), {one}, 1), std::pair(1u, 1u));
  EXPECT_EQ(count(OneReplica(), {one}, 5), std::pair(1u, 3u));
  EXPECT_EQ(count(ThreeReplicas(), {one, three}, 3), std::pair(2u, 3u));
  // Two nodes were forgotten, but not what the range should have.
  EXPECT_EQ(count(ThreeReplicas(), {one}, 1), std::pair(1u, 3u));
  range::RangeDescriptor joint = ThreeReplicas();
  joint.replicas.push_back({.node = NodeId(4), .id = four, .learner = true});
  EXPECT_EQ(count(joint, {one, two, four}, 4), std::pair(2u, 3u));
}

TEST(Placement, KeepsAVoterThatIsOnlyAway) {
  EXPECT_FALSE(
      NextReplicaChange(ThreeReplicas(), {NodeId(1), NodeId(3), NodeId(4)}, {}).has_value());
}

TEST(Placement, KeepsALostVoterWhereNobodyCanTakeItsPlace) {
  EXPECT_FALSE(NextReplicaChange(ThreeReplicas(), {NodeId(1), NodeId(3)}, {NodeId(2)}).has_value());
}

TEST(Placement, RemovesALearnerThatIsGoneOrOfNoUse) {
  range::RangeDescriptor descriptor = ThreeReplicas();
  descriptor.replicas.push_back({.node = NodeId(4), .id = raft::ReplicaId(4), .learner = true});
  const std::vector<raft::ConfChangeStep> removed = {
      {ConfChangeStepType::kRemove, raft::ReplicaId(4)}};
  // The lost voter came back.
  EXPECT_EQ(NextReplicaChange(descriptor, {NodeId(4)}, {})->steps, removed);
  EXPECT_EQ(NextReplicaChange(descriptor, {}, {NodeId(2), NodeId(4)})->steps, removed);
  // Away, but not for long.
  EXPECT_FALSE(NextReplicaChange(descriptor, {NodeId(1)}, {NodeId(2)}).has_value());
}

TEST(Placement, RebuildsADamagedVoterWhereItIs) {
  const std::set<NodeId> live = {NodeId(1), NodeId(3)};
  const std::set<NodeId> damaged = {NodeId(2)};
  const auto removed = NextReplicaChange(ThreeReplicas(), live, {}, damaged);
  ASSERT_TRUE(removed.has_value());
  EXPECT_EQ(removed->steps,
            (std::vector<raft::ConfChangeStep>{{ConfChangeStepType::kRemove, raft::ReplicaId(2)}}));
  const auto added = NextReplicaChange(removed->after, live, {}, damaged);
  ASSERT_TRUE(added.has_value());
  EXPECT_EQ(
      added->steps,
      (std::vector<raft::ConfChangeStep>{{ConfChangeStepType::kAddLearner, raft::ReplicaId(4)}}));
  EXPECT_EQ(added->after.replicas.back().node, NodeId(2));
  // Once its store is empty the node is as good as any.
  EXPECT_FALSE(NextReplicaChange(added->after, live, {}, damaged).has_value());
  const auto promoted = NextReplicaChange(added->after, {NodeId(1), NodeId(2), NodeId(3)}, {}, {});
  ASSERT_TRUE(promoted.has_value());
  EXPECT_TRUE(IsFullyReplicated(promoted->after));
}

TEST(Placement, RebuildsTwoDamagedVotersOneAfterTheOther) {
  range::RangeDescriptor descriptor = ThreeReplicas();
  std::set<NodeId> live = {NodeId(1)};
  std::set<NodeId> damaged = {NodeId(2), NodeId(3)};
  std::vector<std::pair<ConfChangeStepType, uint64_t>> steps;
  while (auto change = NextReplicaChange(descriptor, live, {}, damaged)) {
    ASSERT_EQ(change->steps.size(), 1u);
    steps.emplace_back(change->steps[0].type, change->steps[0].id.value());
    descriptor = change->after;
    // Who is given another replica empties its store.
    if (change->steps[0].type != ConfChangeStepType::kAddLearner) continue;
    live.insert(descriptor.replicas.back().node);
    damaged.erase(descriptor.replicas.back().node);
  }
  using Type = ConfChangeStepType;
  EXPECT_EQ(steps, (std::vector<std::pair<Type, uint64_t>>{{Type::kRemove, 2},
                                                           {Type::kAddLearner, 4},
                                                           {Type::kAddVoter, 4},
                                                           {Type::kRemove, 3},
                                                           {Type::kAddLearner, 5},
                                                           {Type::kAddVoter, 5}}));
  EXPECT_TRUE(IsFullyReplicated(descriptor));
}

TEST(Placement, PrefersAFreeNodeToADamagedOne) {
  const auto added =
      NextReplicaChange(ThreeReplicas(), {NodeId(1), NodeId(3), NodeId(4)}, {}, {NodeId(2)});
  ASSERT_TRUE(added.has_value());
  EXPECT_EQ(added->after.replicas.back().node, NodeId(4));
}

// Each may have what the others have lost.
TEST(Placement, KeepsDamagedVotersWhereNoneIsWhole) {
  EXPECT_FALSE(
      NextReplicaChange(ThreeReplicas(), {}, {}, {NodeId(1), NodeId(2), NodeId(3)}).has_value());
}

// Its log may be what a quorum needs.
TEST(Placement, KeepsADamagedVoterWhileAnotherIsAway) {
  EXPECT_FALSE(NextReplicaChange(ThreeReplicas(), {NodeId(1)}, {}, {NodeId(2)}).has_value());
  EXPECT_FALSE(NextReplicaChange(OneReplica(), {}, {}, {NodeId(1)}).has_value());
}

}  // namespace
}  // namespace steno::cluster
