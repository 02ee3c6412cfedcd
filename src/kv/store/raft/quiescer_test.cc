// Quiescent ranges, in stores on virtual time. The simulator tries them under all faults.
#include <gtest/gtest.h>

#include <algorithm>

#include "kv/store/range_log.h"
#include "kv/store/store_rows_test_util.h"

namespace steno::store {
namespace {

GroupOptions ThreeWithRanges(int ranges) {
  GroupOptions options{.nodes = 3};
  for (int i = 1; i < ranges; ++i) options.borders.push_back(absl::StrCat("range", 1000 + i));
  return options;
}

bool AllQuiescent(StoreGroup* group, int node) {
  return std::ranges::all_of(group->Statuses(node), &RangeStatus::quiescent);
}

void Quiesce(StoreGroup* group) {
  ASSERT_TRUE(group->WaitForVoters(3));
  // Until the leases are balanced, too.
  group->time().Run(40'000);
  for (int node = 1; node <= 3; ++node) ASSERT_TRUE(AllQuiescent(group, node)) << node;
}

// The bytes that node 1 receives and logs in ten seconds.
uint64_t IdleBytes(StoreGroup* group) {
  const auto total = [group] {
    return group->received_bytes(1) + group->log(1).Stats().written_bytes;
  };
  const uint64_t before = total();
  group->time().Run(10'000);
  return total() - before;
}

TEST(Quiescer, IdleWorkDoesNotGrowWithTheRangesEvenIfANodeIsDown) {
  StoreGroup few(ThreeWithRanges(6));
  StoreGroup many(ThreeWithRanges(60));
  Quiesce(&few);
  Quiesce(&many);
  EXPECT_LE(IdleBytes(&many), IdleBytes(&few) * 11 / 10);
  for (StoreGroup* group : {&few, &many}) {
    group->Kill(3);
    group->time().Run(30'000);
    EXPECT_TRUE(AllQuiescent(group, 1));
  }
  EXPECT_LE(IdleBytes(&many), IdleBytes(&few) * 11 / 10);
}

TEST(StoreHeartbeats, ARequestAfterThePromiseHasRunOutBeginsANewEpoch) {
  StoreHeartbeats heartbeats(Rng(1));
  const auto request_at = [&heartbeats](int64_t now_ns) {
    return heartbeats.OnRequest(kv::NodeId(1), {.life = 7}, now_ns, [](const Support*) {});
  };
  const std::shared_ptr<const Support> first = request_at(0);
  EXPECT_EQ(request_at(first->promised_until_ns - 1), first);
  EXPECT_NE(request_at(first->promised_until_ns)->epoch, first->epoch);
  EXPECT_TRUE(first->ended);
}

TEST(Quiescer, AReadWakesNothingAndAWriteWakesItsRange) {
  StoreGroup group({.nodes = 3});
  Quiesce(&group);
  EXPECT_EQ(group.Get("first"), "row");
  EXPECT_TRUE(AllQuiescent(&group, 1));
  ASSERT_TRUE(group.Put("first", "again"));
  for (int node = 1; node <= 3; ++node) EXPECT_FALSE(AllQuiescent(&group, node)) << node;
}

TEST(Quiescer, AFollowerWhoseAcknowledgementsWereLostCountsAsCurrentAgain) {
  StoreGroup group({.nodes = 3});
  Quiesce(&group);
  // It gets the entry together with its commit index, and is muted before it can acknowledge it.
  group.Cut(3, true);
  ASSERT_TRUE(group.Put("first", "again"));
  group.SetLogDelay(3, 50);
  group.Cut(3, false);
  const auto has_entry = [&] { return group.Status(3)->last_index == group.Status(1)->commit; };
  ASSERT_TRUE(group.time().RunUntil(5'000, has_entry));
  group.LimitFrames(3, 0);
  group.time().Run(20'000);
  ASSERT_TRUE(AllQuiescent(&group, 1));
  ASSERT_EQ(group.Status(1)->voters_current, 2U);
  // Otherwise it would refuse the offer, which also wakes the leader.
  ASSERT_EQ(group.Status(3)->applied, group.Status(1)->commit);

  group.LimitFrames(3, SIZE_MAX);
  group.time().Run(20'000);
  EXPECT_EQ(group.Status(1)->voters_current, 3U);
  EXPECT_TRUE(AllQuiescent(&group, 1));
}

TEST(Quiescer, AnIsolatedLeaderStopsServingBeforeItsSuccessorBegins) {
  StoreGroup group({.nodes = 3});
  Quiesce(&group);
  ASSERT_TRUE(group.Status(1)->serves);
  group.Cut(1, true);
  const auto has_successor = [&] {
    return group.Status(2).value().leader || group.Status(3).value().leader;
  };
  ASSERT_TRUE(group.time().RunUntil(2'000, has_successor));
  EXPECT_FALSE(group.Status(1)->serves);
}

// Otherwise a later leader could write below a read of the quiescent one.
TEST(Quiescer, AFollowerKnowsUpToWhenItsLeaderServedAfterAPowerCut) {
  StoreGroup group({.nodes = 3});
  Quiesce(&group);
  const kv::Timestamp served = group.Now(1);
  ASSERT_EQ(group.Get("first"), "row");
  for (int node = 1; node <= 3; ++node) group.CutPower(node);
  group.time().Run(10'000);
  group.Start(2);
  group.Start(3);
  const kv::Timestamp restarted = group.Now(2);
  const auto hard_state = [&group] {
    return RangeLog(&group.log(2), kFirstRange, raft::ConfState()).InitialState().hard_state;
  };
  // Its vote writes the hard state, before a new leader can extend the lease.
  const auto term = hard_state().term;
  ASSERT_TRUE(group.time().RunUntil(20'000, [&] { return hard_state().term > term; }));
  EXPECT_GT(hard_state().lease_until, served.raw());
  EXPECT_LT(hard_state().lease_until, restarted.raw());
}

}  // namespace
}  // namespace steno::store
