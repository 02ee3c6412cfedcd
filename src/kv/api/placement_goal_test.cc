#include "kv/api/placement_goal.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "kv/api/access.h"
#include "kv/api/keys.h"

namespace steno::kv {
namespace {

// Nodes 1 to 3 are in the zones of region a, 4 is in b, and 5 in c.
std::map<NodeId, std::string> FiveLocalities() {
  return {{NodeId(1), "region=a,zone=1"},
          {NodeId(2), "region=a,zone=2"},
          {NodeId(3), "region=a,zone=3"},
          {NodeId(4), "cloud=x,region=b"},
          {NodeId(5), "region=c"}};
}

TEST(PlacementGoal, AGoalThatCannotBeMetSaysWhy) {
  std::vector<std::string> localities;
  for (const auto& [node, locality] : FiveLocalities()) localities.push_back(locality);
  const auto why = [&](const PlacementGoal& goal) {
    return WhyUnmeetable(goal, localities).value_or("");
  };
  EXPECT_EQ(why({.home = "a", .survive = Survive::kZone, .regions = {"a"}}), "");
  EXPECT_EQ(why({.home = "b", .survive = Survive::kRegion}), "");
  EXPECT_EQ(why({.home = "d"}), "No node was started with region=d in --locality.");
  EXPECT_EQ(why({.home = "b", .regions = {"a"}}), "The home b is not one of the regions a.");
  EXPECT_EQ(why({.regions = {"b", "c"}}), "The replicas need 3 nodes in b, c, but there are 2.");
  EXPECT_EQ(why({.home = "b", .survive = Survive::kZone}),
            "To survive the loss of a zone, nodes must be in three zones of b, but they are in 1.");
  EXPECT_NE(why({.survive = Survive::kRegion, .regions = {"a", "b"}}), "");
  EXPECT_FALSE(WhyUnmeetable({.home = "a", .regions = {"a"}}, {"region=a"}).has_value());
}

TEST(PlacementGoal, EachViolationIsFound) {
  const auto find = [](const PlacementGoal& goal, const std::vector<uint32_t>& voters) {
    RangeInfo range{.id = RangeId(2), .span = {"a", "b"}, .leaseholder = NodeId(voters[0])};
    for (const uint32_t node : voters) range.replicas.emplace_back(node);
    range.goal = goal;
    return FindViolation(goal, range, FiveLocalities()).value_or(PlacementViolation()).text;
  };
  EXPECT_EQ(find({.home = "a", .survive = Survive::kZone}, {1, 2, 3}), "");
  EXPECT_EQ(find({.regions = {"a"}}, {1, 2, 4}), "node 4 has a replica outside a");
  EXPECT_EQ(find({.regions = {"a"}}, {1, 2}), "it has 2 of 3 voters");
  EXPECT_EQ(find({.survive = Survive::kRegion}, {1, 2, 4}), "it would lose its quorum with a");
  EXPECT_EQ(find({.home = "a", .survive = Survive::kZone}, {1, 2, 4}),
            "2 of its 3 voters are in a");
  EXPECT_EQ(find({.local_reads = LocalReadMode::kStale}, {1, 2, 4}), "c has no replica");
  EXPECT_EQ(find({.local_reads = LocalReadMode::kFresh}, {1, 4, 5}), "node 2 has no replica");
  EXPECT_EQ(find({.home = "a"}, {4, 1, 5}), "its lease is on node 4, outside a");
}

TEST(PlacementGoal, TheFirstRangeFollowsOnlyHomeAndRegions) {
  const PlacementGoal goal{.home = "a", .survive = Survive::kZone};
  RangeInfo range{.id = RangeId(1),
                  .span = {keys::kGlobalMin, "b"},
                  .replicas = {NodeId(1), NodeId(4), NodeId(5)}};
  EXPECT_TRUE(FindViolation(goal, range, FiveLocalities()).has_value());
  range.goal = goal.ForFirstRange();
  EXPECT_FALSE(FindViolation(goal, range, FiveLocalities()).has_value());
}

}  // namespace
}  // namespace steno::kv
