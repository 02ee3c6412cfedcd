#include "server/services/restored_tablespaces.h"

#include <gtest/gtest.h>

#include "kv/api/keys.h"

namespace steno::server {
namespace {

class RestoredRanges : public testing::Test {
 protected:
  static constexpr kv::TablespaceId kId = 16400;

  RestoredRanges() {
    all_.try_emplace(kv::kDefaultTablespace);
    all_[kId] = {.id = kId, .name = "eu", .goal = {.regions = {"eu"}}};
    range_.span = kv::keys::TablespaceSpan(kId);
    range_.replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)};
    range_.leaseholder = kv::NodeId(1);
    range_.goal = all_[kId].goal;
  }

  RestorePlacement Survey() const {
    return SurveyRestoredRanges(all_, {range_},
                                {{kv::NodeId(1), "region=eu"},
                                 {kv::NodeId(2), "region=eu"},
                                 {kv::NodeId(3), "region=eu"},
                                 {kv::NodeId(4), "region=us"}});
  }

  sql::Tablespaces all_;
  kv::RangeInfo range_;
};

TEST_F(RestoredRanges, AreUnsafeWithAReplicaOutsideTheRegions) {
  EXPECT_EQ(Survey().unplaced, 0);
  range_.learners = {kv::NodeId(4)};
  EXPECT_TRUE(Survey().unsafe.has_value());
}

TEST_F(RestoredRanges, AreUnsafeUntilTheyCarryTheGoal) {
  range_.span = {kv::keys::kGlobalMin, kv::keys::kGlobalMax};
  range_.goal = {};
  EXPECT_TRUE(Survey().unsafe.has_value());
}

TEST_F(RestoredRanges, AwaitOnlyAHomeThatExists) {
  range_.goal = all_[kId].goal = {.home = "us"};
  EXPECT_FALSE(Survey().unsafe.has_value());
  EXPECT_TRUE(Survey().unfinished.has_value());
  range_.goal = all_[kId].goal = {.home = "moon"};
  EXPECT_EQ(Survey().unplaced, 0);
}

}  // namespace
}  // namespace steno::server
