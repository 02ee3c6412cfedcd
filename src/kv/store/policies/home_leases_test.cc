#include "kv/store/policies/home_leases.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "kv/store/store_group_test_util.h"

namespace steno::store {
namespace {

using range::TransferReason;

// Node N has replica N. Nodes 1 and 2 are in the east, 3 and 4 in the west, and 5 in the north.
class LeaseChoiceTest : public testing::Test {
 protected:
  using Nodes = std::vector<uint32_t>;
  static constexpr int64_t kSecond = 1'000'000'000;

  LeaseChoiceTest() {
    descriptor_.goal.home = "east";
    uint32_t n = 0;
    for (const char* region : {"east", "east", "west", "west", "north"}) {
      ++n;
      descriptor_.replicas.push_back({.node = kv::NodeId(n), .id = raft::ReplicaId(n)});
      nodes_[n] = {.may_lead = true, .takes_writes = true, .region = region};
      followers_[n] = {.id = raft::ReplicaId(n), .match = 1000};
    }
  }

  range::RangeView ViewOf(uint32_t leader) {
    range::RangeView view{.range = kv::RangeId(2), .id = raft::ReplicaId(leader)};
    view.descriptor = &descriptor_;
    view.leads = true;
    view.term = leader;
    view.commit = 1000;
    for (auto& [n, follower] : followers_) {
      follower.acked_sent_at_ns = now_ns_;
      if (n != leader) view.followers.push_back(follower);
    }
    return view;
  }
  static Nodes NumbersOf(const std::vector<kv::NodeId>& ids) {
    Nodes numbers;
    for (const kv::NodeId id : ids) numbers.push_back(id.value());
    return numbers;
  }
  Nodes Targets(uint32_t leader, TransferReason reason) {
    const auto node_of = [this](kv::NodeId node) { return nodes_.at(node.value()); };
    return NumbersOf(range::LeaseTargets(ViewOf(leader), reason, now_ns_, node_of));
  }
  // Returns where the lease should go after so many seconds.
  Nodes After(int seconds, uint32_t leader) {
    const auto node_of = [this](kv::NodeId node) { return nodes_.at(node.value()); };
    Nodes targets;
    for (int i = 0; i < seconds; ++i) {
      now_ns_ += kSecond;
      targets = NumbersOf(home_.Observe(ViewOf(leader), now_ns_, node_of));
    }
    return targets;
  }
  void SetHomeUp(bool up) { nodes_[1].may_lead = nodes_[2].may_lead = up; }

  range::RangeDescriptor descriptor_;
  std::map<uint32_t, range::LeaseNode> nodes_;
  std::map<uint32_t, range::FollowerView> followers_;
  int64_t now_ns_ = 100 * kSecond;
  HomeLeases home_{60 * kSecond};
};

TEST_F(LeaseChoiceTest, BalancingNeitherLeavesTheHomeNorReturnsThere) {
  EXPECT_EQ(Targets(1, TransferReason::kBalance), Nodes{2});
  EXPECT_EQ(Targets(3, TransferReason::kBalance), Nodes{});
  SetHomeUp(false);
  EXPECT_EQ(Targets(1, TransferReason::kBalance), Nodes{});
  EXPECT_EQ(Targets(3, TransferReason::kBalance), (Nodes{4, 5}));
  SetHomeUp(true);
  descriptor_.goal = {};
  EXPECT_EQ(Targets(1, TransferReason::kBalance), (Nodes{2, 3, 4, 5}));
}

TEST_F(LeaseChoiceTest, ANonVoterNeverTakesALease) {
  descriptor_.replicas[1].learner = descriptor_.replicas[1].non_voter = true;
  EXPECT_EQ(Targets(1, TransferReason::kBalance), Nodes{});
  EXPECT_EQ(Targets(3, TransferReason::kReturnHome), Nodes{1});
  for (const TransferReason reason :
       {TransferReason::kMove, TransferReason::kFullDisk, TransferReason::kEvacuate}) {
    EXPECT_EQ(Targets(1, reason), (Nodes{3, 4, 5}));
  }
}

TEST_F(LeaseChoiceTest, ADrainLeavesTheHomeIfItMustButAMoveWaits) {
  EXPECT_EQ(Targets(1, TransferReason::kEvacuate), Nodes{2});
  followers_[2].match = 1;
  EXPECT_EQ(Targets(1, TransferReason::kEvacuate), (Nodes{3, 4, 5}));
  EXPECT_EQ(Targets(1, TransferReason::kMove), Nodes{2});
  descriptor_.replicas[1].learner = true;
  EXPECT_EQ(Targets(1, TransferReason::kMove), Nodes{});
}

TEST_F(LeaseChoiceTest, LagIsMeasuredInTime) {
  followers_[1].match = followers_[2].match = 500;
  followers_[1].lag_ns = kSecond / 10;
  followers_[2].lag_ns = kSecond;
  EXPECT_EQ(Targets(3, TransferReason::kReturnHome), Nodes{1});
}

TEST_F(LeaseChoiceTest, AfterAFailureTheHomeMustBeStable) {
  EXPECT_EQ(After(1, 1), Nodes{});
  SetHomeUp(false);
  EXPECT_EQ(After(10, 3), Nodes{});
  SetHomeUp(true);
  EXPECT_EQ(After(30, 3), Nodes{});
  nodes_[2].may_lead = false;
  After(1, 3);
  nodes_[2].may_lead = true;
  EXPECT_EQ(After(28, 3), Nodes{});
  EXPECT_EQ(After(1, 3), Nodes{1});
}

TEST_F(LeaseChoiceTest, AHealthyVoterGetsTheLeaseSoonButNotTwice) {
  After(1, 1);
  nodes_[1].may_lead = false;
  EXPECT_EQ(After(3, 3), Nodes{2});
  home_.NoteTransfer(kv::RangeId(2), now_ns_);
  EXPECT_EQ(After(59, 3), Nodes{});
  EXPECT_EQ(After(1, 3), Nodes{2});
}

TEST_F(LeaseChoiceTest, ANewHomeGetsTheLeaseAtOnce) {
  After(1, 1);
  descriptor_.goal.home = "north";
  nodes_[5].may_lead = false;
  EXPECT_EQ(After(5, 1), Nodes{});
  nodes_[5].may_lead = true;
  EXPECT_EQ(After(1, 1), Nodes{5});
}

GroupOptions InRegions(std::vector<std::string> regions) {
  GroupOptions options{.nodes = static_cast<int>(regions.size())};
  options.tuning.home_stable_ns = 10'000 * kMs;
  options.regions = std::move(regions);
  options.goal.home = "east";
  return options;
}

bool ServesFirstRange(StoreGroup* group, int node) {
  const std::optional<RangeStatus> status = group->Status(node);
  return status.has_value() && status->serves;
}

TEST(HomeLeases, AQuiescentLeaseReturnsOnceItsHomeIsStable) {
  StoreGroup group(InRegions({"west", "north", "east"}));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.time().Run(5'000);
  ASSERT_TRUE(ServesFirstRange(&group, 3));
  group.Kill(3);
  group.time().Run(8'000);
  group.Start(3);
  group.time().Run(8'000);
  EXPECT_FALSE(ServesFirstRange(&group, 3));
  EXPECT_TRUE(group.Statuses(1).at(0).quiescent);
  group.time().Run(8'000);
  EXPECT_TRUE(ServesFirstRange(&group, 3));
}

TEST(HomeLeases, AVoterAtHomeWinsTheElection) {
  StoreGroup group(InRegions({"east", "east", "west"}));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.SetDelay(3, 50);
  for (int round = 0; round < 6; ++round) {
    const int leader = 1 + round % 2;
    group.time().Run(8'000);
    ASSERT_TRUE(ServesFirstRange(&group, leader));
    const uint64_t term = group.Statuses(leader).at(0).term;
    group.Kill(leader);
    ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return ServesFirstRange(&group, 3 - leader); }));
    EXPECT_EQ(group.Statuses(3 - leader).at(0).term, term + 1);
    group.Start(leader);
  }
}

}  // namespace
}  // namespace steno::store
