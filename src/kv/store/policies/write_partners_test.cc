#include "kv/store/policies/write_partners.h"

#include <gtest/gtest.h>

#include <vector>

namespace steno::store {
namespace {

constexpr kv::RangeId kWritten(9);
constexpr kv::AnchorRange kFirstAnchor{kv::RangeId(1), kv::NodeId(1)};
constexpr kv::AnchorRange kSecondAnchor{kv::RangeId(2), kv::NodeId(2)};

// Returns the node that the range follows after these commits have been repeated many times.
kv::NodeId FollowedAfter(const std::vector<kv::AnchorRange>& anchors, int64_t asked_ns = 0) {
  WritePartners partners;
  for (int i = 0; i < 100; ++i) {
    for (const kv::AnchorRange& anchor : anchors) partners.Note(kWritten, anchor, 0);
  }
  return partners.Of(kWritten, asked_ns).value_or(cluster::Partner()).node;
}

TEST(WritePartners, ARangeFollowsTheAnchorOfMostOfItsCommits) {
  EXPECT_EQ(FollowedAfter({kSecondAnchor, kFirstAnchor, kFirstAnchor}), kv::NodeId(1));
  EXPECT_EQ(FollowedAfter({kSecondAnchor, {}}), kv::NodeId(2));
}

TEST(WritePartners, NoAnchorDominates) {
  EXPECT_FALSE(FollowedAfter({kFirstAnchor, kSecondAnchor}).valid());
  EXPECT_FALSE(FollowedAfter({{}, {}, {}, kFirstAnchor}).valid());
  EXPECT_FALSE(FollowedAfter({{kWritten, kv::NodeId(3)}}).valid());
}

TEST(WritePartners, APartnerIsForgottenAfterMinutes) {
  EXPECT_TRUE(FollowedAfter({kFirstAnchor}, 60'000'000'000).valid());
  EXPECT_FALSE(FollowedAfter({kFirstAnchor}, 600'000'000'000).valid());
}

}  // namespace
}  // namespace steno::store
