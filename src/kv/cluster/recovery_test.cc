#include "kv/cluster/recovery.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"

namespace steno::cluster {
namespace {

using ::testing::ElementsAre;

constexpr int64_t kRecoveredAtUs = 1'700'000'000'000'000;

// An empty key stands for either end of the keyspace.
SurvivingReplica Survivor(uint32_t node, uint64_t range, kv::Span span, uint64_t generation,
                          const std::vector<uint32_t>& voters, uint64_t last_index = 10) {
  if (span.start.empty()) span.start = kv::keys::kGlobalMin;
  if (span.end.empty()) span.end = kv::keys::kGlobalMax;
  range::RangeDescriptor descriptor{
      .id = kv::RangeId(range), .span = span, .generation = generation};
  for (const uint32_t voter : voters) {
    descriptor.replicas.push_back(
        {kv::NodeId(voter), raft::ReplicaId(descriptor.next_replica_id++)});
  }
  return {
      .node = kv::NodeId(node), .descriptor = descriptor, .commit = 10, .last_index = last_index};
}

TEST(Recovery, RecoveredRangesOfAClusterWithTablespacesWaitToBePlaced) {
  std::vector<SurvivingReplica> replicas = {Survivor(1, 1, {"", "m"}, 1, {1, 3, 4})};
  const auto unplaced = [&replicas] {
    std::vector<bool> flags;
    for (const RecoveredRange& range : PlanRecovery(replicas, {kv::NodeId(1)}, kRecoveredAtUs)) {
      flags.push_back(range.descriptor.unplaced);
    }
    return flags;
  };
  EXPECT_THAT(unplaced(), ElementsAre(false, false));
  replicas[0].descriptor.goal_as_of = kv::Timestamp(1);
  EXPECT_THAT(unplaced(), ElementsAre(false, true));
}

// Nodes 1 and 2 survive.
std::vector<std::string> Recovered(const std::vector<SurvivingReplica>& replicas) {
  std::vector<std::string> lines;
  for (const auto& [descriptor, source] :
       PlanRecovery(replicas, {kv::NodeId(1), kv::NodeId(2)}, kRecoveredAtUs)) {
    const bool keeps_id = source != nullptr && source->descriptor.id == descriptor.id;
    lines.push_back(absl::StrCat(source == nullptr ? "empty"
                                 : keeps_id        ? "same"
                                                   : "new",
                                 " from ", kv::Printable(descriptor.span.start), " on n",
                                 descriptor.replicas.at(0).node.value()));
    for (const SurvivingReplica& replica : replicas) {
      EXPECT_GT(descriptor.generation, replica.descriptor.generation);
    }
  }
  return lines;
}

TEST(Recovery, NeedsBothHalvesOfAChangeOfTwoVoters) {
  for (const auto mark :
       {&range::ReplicaDescriptor::incoming, &range::ReplicaDescriptor::outgoing}) {
    SurvivingReplica joint = Survivor(1, 1, {}, 5, {1, 2, 3, 4, 5});
    joint.descriptor.replicas[3].*mark = joint.descriptor.replicas[4].*mark = true;
    EXPECT_EQ(range::RangeDescriptor::Decode(joint.descriptor.Encode()), joint.descriptor);
    const auto repairs_with = [&](uint32_t second) {
      return PlanRecovery({joint}, {kv::NodeId(1), kv::NodeId(second), kv::NodeId(5)},
                          kRecoveredAtUs)
          .size();
    };
    EXPECT_EQ(repairs_with(2), 0U);
    EXPECT_EQ(repairs_with(4), 1U);
  }
}

TEST(Recovery, LeavesARangeThatHasAQuorum) {
  EXPECT_THAT(Recovered({Survivor(1, 1, {}, 1, {1, 2, 3})}), ElementsAre());
}

TEST(Recovery, DoesNotCountAVoterThatHasDeletedItsReplica) {
  SurvivingReplica outdated = Survivor(1, 1, {}, 1, {1, 2, 3});
  outdated.absent_from = {kv::NodeId(2)};
  EXPECT_THAT(Recovered({outdated}), ElementsAre("same from \\x02 on n1"));
}

TEST(Recovery, TakesTheLongestLog) {
  EXPECT_THAT(Recovered({Survivor(1, 1, {}, 1, {1, 2, 3, 4, 5}),
                         Survivor(2, 1, {}, 1, {1, 2, 3, 4, 5}, 11)}),
              ElementsAre("same from \\x02 on n2"));
}

TEST(Recovery, TrustsTheNewestDescriptorAboutTheQuorum) {
  EXPECT_THAT(Recovered({Survivor(1, 1, {}, 1, {1, 2, 3}), Survivor(2, 1, {}, 2, {2, 3, 4})}),
              ElementsAre("same from \\x02 on n2"));
}

TEST(Recovery, FillsWhatANewerRangeLeavesFromAReplicaThatMissedTheSplits) {
  EXPECT_THAT(
      Recovered({Survivor(1, 1, {}, 1, {1, 3, 4}), Survivor(2, 2, {"g", "m"}, 5, {2, 3, 4})}),
      ElementsAre("same from g on n2", "same from \\x02 on n1", "new from m on n1"));
}

TEST(Recovery, ARemovedReplicaDoesNotCatchUpWithSplits) {
  const SurvivingReplica behind = Survivor(1, 1, {}, 1, {1, 2, 3});
  EXPECT_THAT(Recovered({behind, Survivor(2, 1, {"", "m"}, 2, {1, 2, 3})}), ElementsAre());
  SurvivingReplica alone = Survivor(2, 1, {"", "m"}, 5, {2});
  alone.descriptor.replicas[0].id = raft::ReplicaId(4);
  EXPECT_THAT(Recovered({behind, alone}), ElementsAre("new from m on n1"));
}

TEST(Recovery, MakesAnEmptyRangeWhereNothingSurvives) {
  EXPECT_THAT(Recovered({Survivor(1, 1, {"", "m"}, 2, {1, 2, 3})}),
              ElementsAre("empty from m on n1"));
}

TEST(Recovery, DoesNotReuseTheIdOfAnEarlierRecoverysRange) {
  const std::vector<SurvivingReplica> replicas = {Survivor(1, 1, {"", "m"}, 2, {1})};
  const auto first = PlanRecovery(replicas, {kv::NodeId(1)}, kRecoveredAtUs);
  const auto second = PlanRecovery(replicas, {kv::NodeId(1)}, kRecoveredAtUs + 1'000'000);
  EXPECT_GT(second.at(0).descriptor.id.value(), first.at(0).descriptor.id.value());
}

}  // namespace
}  // namespace steno::cluster
