#include "kv/store/policies/partner_tracker.h"

#include <gtest/gtest.h>

#include <vector>

namespace steno::store {
namespace {

class CompanionsTest : public testing::Test {
 protected:
  static constexpr int64_t kMs = 1'000'000;
  static constexpr kv::RangeId kOwn{9};
  static constexpr kv::AnchorRange kAtLower{kv::RangeId(1), kv::NodeId(1)};
  static constexpr kv::AnchorRange kAtHigher{kv::RangeId(3), kv::NodeId(3)};

  // One in `one_in` commits writes `other` too.
  void Commit(kv::AnchorRange other, int64_t seconds, int64_t every_ms = 100, int one_in = 1) {
    const std::vector<kv::AnchorRange> both = {{kOwn, kv::NodeId(2)}, other};
    for (int64_t i = 0; i < seconds * 1000 / every_ms; ++i) {
      now_ns_ += every_ms * kMs;
      companions_.NoteCommit(kOwn, {}, std::span(both).first(i % one_in == 0 ? 2 : 0), now_ns_);
    }
  }
  std::vector<cluster::Partner> All() const { return companions_.CompanionsOf(kOwn, now_ns_); }
  bool Joins() const { return All().at(0).node.valid(); }

  PartnerTracker companions_{kv::NodeId(2)};
  int64_t now_ns_ = 0;
};

TEST_F(CompanionsTest, ALowerNodeIsJoinedFirst) {
  Commit(kAtLower, 10);
  EXPECT_FALSE(Joins());
  Commit(kAtLower, 10);
  EXPECT_TRUE(Joins());
  companions_.Forget(kOwn);
  Commit(kAtHigher, 40);
  EXPECT_FALSE(Joins());
  Commit(kAtHigher, 10);
  EXPECT_TRUE(Joins());
}

TEST_F(CompanionsTest, ACompanionThatHasJustMovedIsNotJoined) {
  Commit(kAtHigher, 60);
  Commit({kAtHigher.range, kAtLower.leaseholder}, 10);
  EXPECT_FALSE(Joins());
}

TEST_F(CompanionsTest, LessEvidenceKeepsAGroupThanJoinsIt) {
  Commit(kAtLower, 100, 1000);
  EXPECT_FALSE(Joins()) << "too rarely";
  companions_.Forget(kOwn);
  Commit(kAtLower, 100, 100, 3);
  EXPECT_FALSE(Joins()) << "too small a part";
  Commit(kAtLower, 100, 100, 10);
  EXPECT_TRUE(All().empty());
}

TEST_F(CompanionsTest, AGroupOutlastsAPause) {
  Commit(kAtLower, 20);
  now_ns_ += 60'000 * kMs;
  EXPECT_FALSE(Joins());
  now_ns_ += 300'000 * kMs;
  EXPECT_TRUE(All().empty());
}

constexpr kv::RangeId kWritten(9);
constexpr kv::AnchorRange kFirstAnchor{kv::RangeId(1), kv::NodeId(1)};
constexpr kv::AnchorRange kSecondAnchor{kv::RangeId(2), kv::NodeId(2)};

// Returns the node that the range follows after these commits have been repeated many times.
kv::NodeId FollowedAfter(const std::vector<kv::AnchorRange>& anchors, int64_t asked_ns = 0) {
  PartnerTracker partners(kv::NodeId(3));
  for (int i = 0; i < 100; ++i) {
    for (const kv::AnchorRange& anchor : anchors) partners.NoteCommit(kWritten, anchor, {}, 0);
  }
  return partners.PartnerOf(kWritten, asked_ns).value_or(cluster::Partner()).node;
}

TEST(PartnerTracker, ARangeFollowsTheAnchorOfMostOfItsCommits) {
  EXPECT_EQ(FollowedAfter({kSecondAnchor, kFirstAnchor, kFirstAnchor}), kv::NodeId(1));
  EXPECT_EQ(FollowedAfter({kSecondAnchor, {}}), kv::NodeId(2));
}

TEST(PartnerTracker, NoAnchorDominates) {
  EXPECT_FALSE(FollowedAfter({kFirstAnchor, kSecondAnchor}).valid());
  EXPECT_FALSE(FollowedAfter({{}, {}, {}, kFirstAnchor}).valid());
  EXPECT_FALSE(FollowedAfter({{kWritten, kv::NodeId(3)}}).valid());
}

TEST(PartnerTracker, APartnerIsForgottenAfterMinutes) {
  EXPECT_TRUE(FollowedAfter({kFirstAnchor}, 60'000'000'000).valid());
  EXPECT_FALSE(FollowedAfter({kFirstAnchor}, 600'000'000'000).valid());
}

}  // namespace
}  // namespace steno::store
