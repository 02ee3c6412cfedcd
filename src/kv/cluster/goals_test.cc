// The planner with tablespaces.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/cluster/availability.h"
#include "kv/cluster/goal_policy.h"
#include "kv/cluster/model_test_util.h"

namespace steno::cluster {
namespace {

using kv::LocalReadMode;
using kv::PlacementGoal;
using kv::Survive;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;

// Checks at every step that no replica arrives outside its regions.
class RegionsModel : public ClusterModel {
 public:
  // Regions a, b, ..., with so many nodes, in up to three zones each.
  explicit RegionsModel(const std::vector<int64_t>& sizes) {
    for (size_t r = 0; r < sizes.size(); ++r) {
      for (int64_t n = 0; n < sizes[r]; ++n) {
        AddNode(absl::StrCat("region=", RegionName(r), ",zone=", n % 3));
      }
    }
  }

  static std::string RegionName(size_t number) { return {static_cast<char>('a' + number)}; }

  std::vector<std::string> Localities() const {
    std::vector<std::string> all;
    for (const auto& [node, locality] : Members()) all.push_back(locality);
    return all;
  }

  void Alter(RangeFacts* range, const PlacementGoal& goal) {
    range->factor = DefaultFactorFor(goal, Localities());
    range->goal = goal;
    range->goal_as_of = kv::Timestamp(++reads_);
  }

  void Lose(uint32_t number) {
    NodeFacts& node = nodes[number - 1];
    node.reachable = false;
    node.lost = true;
    for (RangeFacts& range : ranges) {
      if (range.descriptor().FindNode(node.id) == nullptr) continue;
      range.report.lagging.push_back(node.id);
      for (const auto& replica : range.descriptor().replicas) {
        if (replica.is_voter() && Node(replica.node).reachable) range.leader = replica.node;
      }
    }
  }

  // Returns false if the planner does not come to rest.
  bool Run(int rounds_max = 2000, uint64_t failure_percent = 0) {
    for (int round = 0; round < rounds_max; ++round) {
      const Plan plan = MakePlan(Input());
      if (plan.orders.empty() && plan.in_flight == 0) return true;
      for (const PlannedOrder& planned : plan.orders) CheckOrder(planned.order);
      Step(plan, &rng_, failure_percent);
      for (const RangeFacts& range : ranges) {
        if (watches_regions && !SurvivesAnyRegion(range)) ADD_FAILURE() << Describe(range);
      }
    }
    return false;
  }

  // Empty if there is none. The model does not move leases.
  std::string Violation(const RangeFacts& range) const {
    const auto found = kv::FindViolation(range.goal, range.descriptor().Info({}), Members());
    return found.has_value() ? absl::StrCat(found->text, ": ", Describe(range)) : "";
  }

  std::map<std::string, int> ByRegion(const std::vector<kv::NodeId>& holders) const {
    std::map<std::string, int> counts;
    for (const kv::NodeId node : holders) ++counts[std::string(kv::RegionOf(Node(node).locality))];
    return counts;
  }
  kv::RangeInfo First() const { return ranges[0].descriptor().Info({}); }

  // Whether every range must survive the loss of any region at every step.
  bool watches_regions = false;

 private:
  const NodeFacts& Node(kv::NodeId id) const { return nodes[id.value() - 1]; }
  static std::string Describe(const RangeFacts& range) { return range.descriptor().ToString(); }

  std::map<kv::NodeId, std::string> Members() const {
    std::map<kv::NodeId, std::string> members;
    for (const NodeFacts& node : nodes) {
      if (!node.lost && !node.leaving) members[node.id] = node.locality;
    }
    return members;
  }

  void CheckOrder(const Order& order) const {
    if (!order.adds_replica()) return;
    const RangeFacts& range = *std::ranges::lower_bound(
        ranges, order.range, {}, [](const RangeFacts& r) { return r.descriptor().id; });
    for (const kv::NodeId node : {order.node, order.partner()}) {
      if (!node.valid()) continue;
      const std::string_view region = kv::RegionOf(Node(node).locality);
      EXPECT_TRUE(range.descriptor().goal.Allows(region) && range.goal.Allows(region))
          << "n" << node.value() << " for " << Describe(range);
    }
  }

  bool SurvivesAnyRegion(const RangeFacts& range) const {
    return std::ranges::all_of(nodes, [&](const NodeFacts& lost) {
      std::set<kv::NodeId> running;
      for (const NodeFacts& node : nodes) {
        if (kv::RegionOf(node.locality) != kv::RegionOf(lost.locality)) running.insert(node.id);
      }
      return HasQuorum(range.descriptor(), running);
    });
  }

  Rng rng_{1};
  uint64_t reads_ = 0;
};

// One range that has settled on its goal. It began on the first nodes of a, b and c.
RegionsModel SettledOn(const PlacementGoal& goal, const std::vector<int64_t>& sizes = {3, 3, 3}) {
  RegionsModel model(sizes);
  const auto second = static_cast<uint32_t>(sizes[0] + 1);
  model.Alter(&model.AddRange({1, second, second + static_cast<uint32_t>(sizes[1])}), goal);
  EXPECT_TRUE(model.Run());
  EXPECT_EQ(model.Violation(model.ranges[0]), "");
  return model;
}

TEST(Goals, SurvivingAZoneKeepsAllVotersAtHome) {
  const RegionsModel model = SettledOn({.home = "b", .survive = Survive::kZone}, {3, 5, 3});
  EXPECT_THAT(model.ByRegion(model.First().replicas), ElementsAre(Pair("b", 3)));
}

TEST(Goals, SurvivingARegionTakesFiveVotersOrThreeWithFewNodes) {
  const PlacementGoal goal{.home = "c", .survive = Survive::kRegion};
  const RegionsModel many = SettledOn(goal);
  EXPECT_EQ(many.First().replicas.size(), 5U);
  EXPECT_EQ(many.ByRegion(many.First().replicas).at("c"), 2);
  const RegionsModel few = SettledOn(goal, {4, 1, 1});
  EXPECT_THAT(few.ByRegion(few.First().replicas),
              ElementsAre(Pair("a", 1), Pair("b", 1), Pair("c", 1)));
}

TEST(Goals, NoStepBetweenGoalsThatSurviveARegionIsLessSafe) {
  RegionsModel model = SettledOn({}, {3, 3, 3, 3, 1});
  model.watches_regions = true;
  const std::vector<PlacementGoal> goals = {
      {.home = "d", .survive = Survive::kRegion, .regions = {"b", "c", "d"}},
      {.home = "a", .survive = Survive::kRegion, .regions = {"a", "b", "e"}},
      {.home = "c", .survive = Survive::kRegion},
      {}};
  for (const PlacementGoal& goal : goals) {
    model.Alter(model.ranges.data(), goal);
    ASSERT_TRUE(model.Run());
    EXPECT_EQ(model.Violation(model.ranges[0]), "");
  }
}

TEST(Goals, ARepairLeavesTheHomeAndComesBack) {
  RegionsModel model = SettledOn({.home = "a", .survive = Survive::kZone});
  model.Lose(3);
  ASSERT_TRUE(model.Run());
  EXPECT_EQ(model.ranges[0].descriptor().FindNode(kv::NodeId(3)), nullptr);
  model.AddNode("region=a,zone=2");
  ASSERT_TRUE(model.Run());
  EXPECT_THAT(model.ByRegion(model.First().replicas), ElementsAre(Pair("a", 3)));
}

TEST(Goals, AVoterThatIsDownMovesOnlyForAGoalAndDelaysNone) {
  for (const uint32_t down : {1U, 4U}) {
    RegionsModel model = SettledOn({.home = "a"});
    model.Lose(down);
    model.nodes[down - 1].lost = false;
    EXPECT_THAT(MakePlan(model.Input()).orders, IsEmpty());
    model.Alter(model.ranges.data(), {.home = "a", .survive = Survive::kZone});
    ASSERT_TRUE(model.Run());
    EXPECT_EQ(model.Violation(model.ranges[0]), "");
  }
}

TEST(Goals, NoRepairLeavesTheRegions) {
  RegionsModel model = SettledOn({.regions = {"a"}});
  model.nodes[1].leaving = true;
  EXPECT_THAT(MakePlan(model.Input()).orders, IsEmpty());
  model.nodes[1].leaving = false;
  model.nodes[0].disk_percent = 100;
  model.nodes[0].accepts = false;
  model.Lose(3);
  EXPECT_THAT(MakePlan(model.Input()).orders, IsEmpty());
}

TEST(Goals, AMoveToRegionsWithLostNodesKeepsThreeVotersUntilTheyAreRemoved) {
  RegionsModel model = SettledOn({.regions = {"a"}});
  model.Lose(5);
  model.Lose(6);
  model.Alter(model.ranges.data(), {.regions = {"b"}});
  ASSERT_TRUE(model.Run());
  EXPECT_THAT(model.ByRegion(model.First().replicas), ElementsAre(Pair("a", 2), Pair("b", 1)));
  model.nodes[4].leaving = model.nodes[5].leaving = true;
  ASSERT_TRUE(model.Run());
  EXPECT_THAT(model.ByRegion(model.First().replicas), ElementsAre(Pair("b", 1)));
}

TEST(Goals, ADamagedStoreOutsideTheRegionsIsNotRebuiltWithTheRange) {
  RegionsModel model({2, 1});
  model.AddRange({1, 2}).report.descriptor.goal = {.regions = {"a"}};
  model.nodes[2].damaged = true;
  EXPECT_THAT(MakePlan(model.Input()).orders, IsEmpty());
}

TEST(Goals, NonVotersFillTheRegionsOrNodesAndGoWithTheGoal) {
  PlacementGoal goal{.home = "a", .survive = Survive::kZone, .local_reads = LocalReadMode::kStale};
  RegionsModel model = SettledOn(goal);
  EXPECT_THAT(model.ByRegion(model.First().non_voters), ElementsAre(Pair("b", 1), Pair("c", 1)));
  model.Lose(model.First().non_voters[0].value());
  ASSERT_TRUE(model.Run());
  EXPECT_EQ(model.Violation(model.ranges[0]), "");
  EXPECT_THAT(model.ranges[0].report.lagging, IsEmpty());
  goal.local_reads = LocalReadMode::kFresh;
  model.Alter(model.ranges.data(), goal);
  ASSERT_TRUE(model.Run());
  EXPECT_EQ(model.First().non_voters.size(), 5U);
  model.Alter(model.ranges.data(), {});
  ASSERT_TRUE(model.Run());
  EXPECT_THAT(model.First().non_voters, IsEmpty());
}

TEST(Goals, ARepairPromotesANonVoter) {
  RegionsModel model = SettledOn({.local_reads = LocalReadMode::kFresh});
  const uint64_t next_id = model.ranges[0].descriptor().next_replica_id;
  model.Lose(model.First().replicas[0].value());
  ASSERT_TRUE(model.Run());
  EXPECT_EQ(model.First().replicas.size(), 3U);
  EXPECT_EQ(model.First().non_voters.size(), 5U);
  EXPECT_EQ(model.ranges[0].descriptor().next_replica_id, next_id);
}

TEST(Goals, RangesMergeWithTheirNonVotersButNotWithAnotherGoal) {
  RegionsModel model({3, 3, 3});
  for (const char* home : {"a", "a", "a", "b"}) {
    model.Alter(&model.AddRange({1, 4, 7}),
                {.home = home, .survive = Survive::kZone, .local_reads = LocalReadMode::kStale});
  }
  ASSERT_TRUE(model.Run());
  for (RangeFacts& range : model.ranges) range.mergeable = true;
  ASSERT_TRUE(model.Run());
  ASSERT_EQ(model.ranges.size(), 2U);
  for (const RangeFacts& range : model.ranges) EXPECT_EQ(model.Violation(range), "");
}

TEST(Goals, ARecoveredRangeTakesRowsOnlyOnceItIsInsideItsRegions) {
  RegionsModel model({1});
  RangeFacts& range = model.AddRange({1});
  range.report.descriptor.unplaced = true;
  model.Alter(&range, {.regions = {"b"}});
  ASSERT_TRUE(model.Run());
  EXPECT_TRUE(range.descriptor().unplaced);
  EXPECT_TRUE(range.descriptor().replicas[0].outside);
  model.AddNode("region=b");
  ASSERT_TRUE(model.Run());
  EXPECT_FALSE(range.descriptor().unplaced);
  EXPECT_THAT(model.First().replicas, ElementsAre(kv::NodeId(2)));
}

TEST(Goals, TheyTravelInDescriptorsAndOrders) {
  const RegionsModel model =
      SettledOn({.home = "a", .regions = {"a", "b"}, .local_reads = LocalReadMode::kFresh});
  range::RangeDescriptor descriptor = model.ranges[0].descriptor();
  descriptor.unplaced = descriptor.replicas[0].outside = true;
  const PlannerRequest request{.orders = {{.kind = Order::Kind::kSetGoal, .other = descriptor}}};
  const PlannerRequest decoded =
      PlannerRequest::Decode(request.Encode()).value_or(PlannerRequest());
  ASSERT_EQ(decoded.orders.size(), 1U);
  EXPECT_EQ(decoded.orders[0].other, descriptor);
  EXPECT_FALSE(SetGoal(range::RangeDescriptor(), &descriptor)) << "an older goal";
}

TEST(GoalPolicy, ARangeKeepsItsGoalUnlessNewerRecordsSpeakOfAllItsKeys) {
  const PlacementGoal defaults{.home = "a", .survive = Survive::kZone};
  const PlacementGoal own{.regions = {"b"}};
  const PlacementGoal old{.regions = {"c"}};
  const kv::Span span = kv::keys::TablespaceSpan(7);
  const kv::Key user = kv::keys::TableSpan(kv::keys::InDefaultTablespace(100)).start;
  const GoalPolicy policy{
      .records = {{0, {.goal = defaults, .written = kv::Timestamp(5)}}, {7, {.goal = own}}},
      .read_at = kv::Timestamp(5),
      .first_user_key = user};
  EXPECT_THAT(policy.Boundaries(), UnorderedElementsAre(user, span.start, span.end));
  const auto assigned = [&](const kv::Span& keys, uint64_t as_of = 4) {
    RangeFacts range;
    range.report.descriptor.span = keys;
    range.report.descriptor.goal = old;
    range.report.descriptor.goal_as_of = kv::Timestamp(as_of);
    policy.Assign(&range);
    return range.goal;
  };
  EXPECT_EQ(assigned(span), (PlacementGoal{.survive = Survive::kZone, .regions = {"b"}}));
  EXPECT_EQ(assigned({user, span.start}), defaults);
  EXPECT_EQ(assigned({span.end, kv::keys::kGlobalMax}), defaults);
  EXPECT_EQ(assigned({kv::keys::kGlobalMin, user}), PlacementGoal{.home = "a"});
  EXPECT_EQ(assigned(span, 6), old);
  EXPECT_EQ(assigned({user, span.end}), old);
  EXPECT_EQ(assigned({span.start, kv::keys::kGlobalMax}), old);
  EXPECT_EQ(assigned({kv::keys::kGlobalMin, span.start}), old);
}

TEST(GoalPolicy, ARangeKeepsItsRegionsIfARecoveryLosesTheirRecord) {
  const PlacementGoal confined{.regions = {"b"}};
  RangeFacts range;
  range.report.descriptor.span = kv::keys::TablespaceSpan(7);
  range.report.descriptor.goal = confined;
  range.report.descriptor.goal_as_of = kv::Timestamp(4);
  GoalPolicy policy{.records = {{0, {.written = kv::Timestamp(8)}}}, .read_at = kv::Timestamp(9)};
  const auto assigned = [&] {
    policy.Assign(&range);
    return range.goal;
  };
  EXPECT_EQ(assigned(), confined);
  policy.empty_orphans = {7};
  EXPECT_EQ(assigned(), PlacementGoal());
  policy.records = {{7, {.written = kv::Timestamp(3)}}};
  EXPECT_EQ(assigned(), confined) << "an earlier version";
  policy.records[7].written = kv::Timestamp(8);
  EXPECT_EQ(assigned(), PlacementGoal());
}

TEST(Goals, AGoalThatReturnsShutsOutTheOneInBetween) {
  const PlacementGoal goal{.regions = {"a"}};
  RegionsModel model = SettledOn(goal);
  RangeFacts& range = model.ranges[0];
  range::RangeDescriptor late;
  late.goal_as_of = kv::Timestamp(10);
  range.goal_written = range.goal_as_of = kv::Timestamp(11);
  ASSERT_TRUE(model.Run());
  EXPECT_FALSE(SetGoal(late, &range.report.descriptor));
}

TEST(Goals, ANewGoalExcusesNoNodeThatHasLeftTheRegions) {
  RegionsModel model = SettledOn({.regions = {"a"}});
  model.nodes[2].locality = "region=b";
  model.Alter(model.ranges.data(), {.home = "a", .regions = {"a"}});
  const Plan plan = MakePlan(model.Input());
  ASSERT_EQ(plan.orders.size(), 1U);
  EXPECT_EQ(plan.orders[0].order.kind, Order::Kind::kSetGoal);
  EXPECT_THAT(plan.orders[0].order.other.replicas, IsEmpty());
}

PlacementGoal RandomGoal(size_t regions, Rng* rng) {
  PlacementGoal goal{.survive = static_cast<Survive>(rng->Below(3)),
                     .local_reads = static_cast<LocalReadMode>(rng->Below(4))};
  if (rng->Chance(2, 3)) goal.home = RegionsModel::RegionName(rng->Below(regions));
  const bool is_confined = rng->Chance(1, 2);
  for (size_t r = 0; is_confined && r < regions; ++r) {
    if (rng->Chance(2, 3)) goal.regions.push_back(RegionsModel::RegionName(r));
  }
  return goal;
}

void ExpectMeetableGoalsMet(const RegionsModel& model) {
  const std::vector<std::string> localities = model.Localities();
  for (const RangeFacts& range : model.ranges) {
    if (kv::WhyUnmeetable(range.goal, localities).has_value()) continue;
    EXPECT_EQ(model.Violation(range), "");
  }
}

TEST(Goals, AnyClusterComesToRestAndMeetsEveryMeetableGoal) {
  for (uint64_t seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    Rng rng(seed);
    std::vector<int64_t> sizes = {rng.Between(4, 5)};
    for (int64_t more = rng.Between(0, 4); more > 0; --more) sizes.push_back(rng.Between(1, 4));
    RegionsModel model(sizes);
    for (int64_t count = rng.Between(1, 12); count > 0; --count) {
      RangeFacts& range = model.AddRange({1, 2, 3});
      range.report.bytes = rng.Chance(1, 2) ? rng.Below(512 << 20) : 0;
      range.report.load = rng.Chance(1, 5) ? static_cast<uint32_t>(rng.Below(400)) : 0;
      range.mergeable = rng.Chance(1, 2);
    }
    for (int phase = 0; phase < 3; ++phase) {
      if (phase == 2) model.nodes[rng.Below(model.nodes.size())].leaving = true;
      PlacementGoal goal;
      for (RangeFacts& range : model.ranges) {
        if (rng.Chance(2, 3)) goal = RandomGoal(sizes.size(), &rng);
        model.Alter(&range, goal);
      }
      // The first goals are replaced while their moves are in progress.
      const bool rests = model.Run(phase == 0 ? 5 : 2000, /*failure_percent=*/20);
      if (phase == 0) continue;
      ASSERT_TRUE(rests);
      ExpectMeetableGoalsMet(model);
    }
  }
}

TEST(Goals, TwoThousandTablespacesComeToRest) {
  RegionsModel model({9, 9, 9});
  for (uint32_t i = 0; i < 2000; ++i) {
    // Every tenth begins away from its home.
    const std::string home = RegionsModel::RegionName((i % 10 == 0 ? i + 1 : i) % 3);
    const uint32_t first = i % 3 * 9 + i / 3 % 3 * 3 + 1;
    model.Alter(&model.AddRange({first, first + 1, first + 2}),
                {.home = home, .survive = Survive::kZone, .regions = {home}});
  }
  ASSERT_TRUE(model.Run());
  ExpectMeetableGoalsMet(model);
  EXPECT_LE(model.moves, 2 * 3 * 200);
}

}  // namespace
}  // namespace steno::cluster
