#include "console/region_tables.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "kv/api/keys.h"

namespace steno::console {
namespace {

std::string DrawRegionTables(const ClusterReport& cluster) {
  Page page("Title", "token");
  AddRegionTable(cluster, &page);
  AddTablespaceTable(cluster, &page);
  return page.Finish({}, "/", "root");
}

TEST(RegionTables, AppearOnlyWithRegionsAndGoals) {
  ClusterReport cluster;
  cluster.nodes = {{.node = 1, .locality = "zone=1", .answers = true}, {.node = 2}};
  health::RangeHealth& range = cluster.health.ranges.emplace_back();
  range.descriptor.span = kv::keys::TablespaceSpan(100);
  EXPECT_THAT(DrawRegionTables(cluster), testing::Not(testing::HasSubstr("<table")));
  for (NodeReport& node : cluster.nodes) node.locality = "region=west";
  range.descriptor.goal.home = "east";
  range.violation = {kv::PlacementViolation::Kind::kVotersAwayFromHome, "why"};
  cluster.tablespaces = {{100, "<eu>"}};
  for (const char* part : {"west", "1 of 2 serving", "&lt;eu&gt;", "east", "1 misplaced",
                           "voters away from home: why"}) {
    EXPECT_THAT(DrawRegionTables(cluster), testing::HasSubstr(part));
  }
}

}  // namespace
}  // namespace steno::console
