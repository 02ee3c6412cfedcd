#include "kv/cluster/placement.h"

#include <gtest/gtest.h>

namespace steno::cluster {
namespace {

using kv::NodeId;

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

range::RangeDescriptor ThreeReplicas() {
  range::RangeDescriptor descriptor = OneReplica();
  descriptor.replicas.push_back({.node = NodeId(2), .id = raft::ReplicaId(2)});
  descriptor.replicas.push_back({.node = NodeId(3), .id = raft::ReplicaId(3)});
  descriptor.next_replica_id = 4;
  return descriptor;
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

}  // namespace
}  // namespace steno::cluster
