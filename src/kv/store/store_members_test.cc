// Who has a replica: nodes that come, go, are replaced, and lose what they had.
#include <gtest/gtest.h>

#include <string>

#include "kv/store/store_rows_test_util.h"

namespace steno::store {
namespace {

std::string Replicas(StoreGroup* group, int n) {
  std::string nodes;
  const auto status = group->Status(n);
  for (const auto& replica : status->descriptor.replicas) {
    nodes += (nodes.empty() ? "" : " ") + std::to_string(replica.node.value());
    if (replica.learner) nodes += "(learner)";
  }
  return nodes;
}

TEST(Store, GivesTheReplicaOfANodeThatIsGoneToAnother) {
  StoreGroup group({.nodes = 3, .replace_after_ms = 20'000});
  MakeThree(&group);
  group.AddNode();
  group.Kill(2);
  group.time().Run(15'000);
  EXPECT_EQ(Replicas(&group, 1), "1 2 3") << "not before its time";
  ASSERT_TRUE(group.time().RunUntil(20'000, [&] { return Replicas(&group, 1) == "1 3 4"; }));
  ASSERT_TRUE(PutMany(&group, 5, 10));
  ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return group.Difference(1, 4).empty(); }));
  // The new one counts: with another node away there is a quorum still.
  group.Kill(1);
  ASSERT_TRUE(PutMany(&group, 10, 15));
  ExpectMany(&group, 0, 15);
}

TEST(Store, ReplacesANodeThatNoRunningNodeHasHeardOf) {
  StoreGroup group({.nodes = 3, .replace_after_ms = 5'000});
  MakeThree(&group);
  for (int n = 1; n <= 3; ++n) group.Kill(n);
  group.Start(1);
  group.Start(2);
  group.AddNode();
  for (const int n : {1, 2, 4}) group.messenger(n).RemovePeer(kv::NodeId(3));
  ASSERT_TRUE(PutMany(&group, 5, 10));
  group.time().Run(200);
  for (const int n : {1, 2}) {
    EXPECT_FALSE(group.messenger(n).Peers().at(kv::NodeId(3)).alive);
  }
  ASSERT_TRUE(group.time().RunUntil(20'000, [&] { return Replicas(&group, 1) == "1 2 4"; }));
  group.time().Run(1'000);
  EXPECT_FALSE(group.messenger(1).Peers().contains(kv::NodeId(3)));
}

TEST(Store, NeverReportsALeaderWithoutReportingTheMissingVoter) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  for (int n = 1; n <= 3; ++n) group.Kill(n);
  group.Start(1);
  group.Start(2);
  for (const int n : {1, 2}) {
    ASSERT_TRUE(group.time().RunUntil(10'000, [&] { return group.store(n).state().has_leader; }));
    EXPECT_TRUE(group.store(n).state().recovering) << n;
  }
  group.Start(3);
  EXPECT_TRUE(group.time().RunUntil(10'000, [&] {
    return !group.store(1).state().recovering && !group.store(2).state().recovering;
  }));
}

TEST(Store, ReportsAFollowerThatIsFewEntriesButSecondsBehind) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  group.SetFreeBytes(3, 0);
  group.time().Run(500);
  ASSERT_TRUE(PutMany(&group, 5, 10));
  group.time().Run(3'000);
  EXPECT_TRUE(group.store(1).state().recovering);
  group.SetFreeBytes(3, 1 << 30);
  EXPECT_TRUE(group.time().RunUntil(5'000, [&] { return !group.store(1).state().recovering; }));
}

TEST(Store, ReplacesALeaderThatSendsHeartbeatsButLosesItsEntries) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  group.LimitFrames(1, 1500);
  const std::string value(2000, 'v');
  // This commit expires just before the leader steps down.
  EXPECT_FALSE(group.Put("large", value));
  ASSERT_TRUE(group.Put("large", value));
  EXPECT_EQ(group.Get("large"), value);
}

// A stream that stalls must not be forgotten because another replica needs one as well.
TEST(Store, SendsSnapshotsToTwoFollowersAtATime) {
  constexpr uint64_t kPart = 600'000;  // more than a chunk, less than the state
  GroupOptions options = ThreeThatKeepLittleLog();
  options.replace_after_ms = 20'000;
  StoreGroup group(options);
  MakeThree(&group);
  group.Cut(3, true);
  for (int i = 0; i < 6; ++i) {
    ASSERT_TRUE(group.Put(Name(i), absl::StrCat(i, std::string(500'000, '.'))));
  }
  ASSERT_TRUE(PutMany(&group, 6, 30));
  group.AddNode();
  // Node 3 comes back between two pings, until it has got a part of the state.
  group.time().Run(14'300 - group.time().clock().MonotonicNs() / kMs % 1'000);
  const uint64_t received = group.received_bytes(3);
  group.Cut(3, false);
  ASSERT_TRUE(
      group.time().RunUntil(500, [&] { return group.received_bytes(3) > received + kPart; }));
  group.Cut(3, true);
  const uint64_t installed = group.Status(3)->stats.snapshots_installed;
  const uint64_t term = group.Status(1)->term;
  // It is missed, and node 4 gets a part too, to take its place.
  ASSERT_TRUE(group.time().RunUntil(8'000, [&] { return group.received_bytes(4) > kPart; }));
  group.Cut(4, true);
  group.Cut(3, false);
  EXPECT_TRUE(group.time().RunUntil(
      30'000, [&] { return group.Status(3)->stats.snapshots_installed > installed; }));
  EXPECT_EQ(group.Status(1)->term, term);
}

// What is written while a stream is under way exceeds what the log keeps for those who are behind.
TEST(Store, FillsANewNodeWhileMuchIsWritten) {
  GroupOptions options = ThreeThatKeepLittleLog();
  options.nodes = 2;
  options.tuning.keep_live_log_bytes_max = 1 << 20;
  StoreGroup group(options);
  for (int i = 0; i < 6; ++i) {
    ASSERT_TRUE(group.Put(Name(i), absl::StrCat(i, std::string(500'000, '.'))));
  }
  ASSERT_TRUE(group.WaitForVoters(2));
  group.AddNode();
  group.SetDelay(3, 250);
  int written = 6;
  for (int round = 0; round < 300 && group.Status(1)->voters < 3; ++round) {
    ASSERT_TRUE(PutMany(&group, written, written + 5));
    written += 5;
    group.time().Run(100);
  }
  EXPECT_EQ(group.Status(1)->voters, 3u);
  EXPECT_EQ(group.Status(3)->stats.snapshots_installed, 1u);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
}

// The disk is bounded: a stream that lasts for too long is in vain.
TEST(Store, CutsTheLogBeyondTheBoundUnderAStream) {
  GroupOptions options = ThreeThatKeepLittleLog();
  options.nodes = 2;
  options.tuning.keep_live_log_bytes_max = 24 << 10;
  StoreGroup group(options);
  for (int i = 0; i < 6; ++i) {
    ASSERT_TRUE(group.Put(Name(i), absl::StrCat(i, std::string(500'000, '.'))));
  }
  ASSERT_TRUE(group.WaitForVoters(2));
  group.AddNode();
  group.SetDelay(3, 800);
  uint64_t most = 0;
  for (int i = 10; i < 500; i += 5) {
    ASSERT_TRUE(PutMany(&group, i, i + 5));
    group.time().Run(100);
    if (i > 200) most = std::max(most, group.Status(1)->log_bytes);
  }
  // What is kept, what is not flushed yet, and what a second adds.
  EXPECT_LT(most, 80u << 10);
}

TEST(Store, ANodeThatWasReplacedAndComesBackIsNoReplicaUntilItIsMadeOneAnew) {
  StoreGroup group({.nodes = 3, .replace_after_ms = 20'000});
  MakeThree(&group);
  group.AddNode();
  group.Kill(2);
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return Replicas(&group, 1) == "1 3 4"; }));
  const uint64_t term = group.Status(1)->term;
  group.Start(2);
  ASSERT_TRUE(PutMany(&group, 5, 10));
  group.time().Run(10'000);
  EXPECT_EQ(group.Status(1)->term, term) << "it disturbs nobody";
  EXPECT_EQ(Replicas(&group, 1), "1 3 4");
  EXPECT_FALSE(group.Status(2)->leader);
  // Now it takes another's place, as a new replica on top of what it has.
  group.Kill(3);
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return Replicas(&group, 1) == "1 4 2"; }));
  ASSERT_TRUE(PutMany(&group, 10, 15));
  ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return group.Difference(1, 2).empty(); }));
  group.CutPower(2);
  group.Start(2);
  ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return group.Difference(1, 2).empty(); }));
  group.Kill(4);
  ASSERT_TRUE(PutMany(&group, 15, 20));
  ExpectMany(&group, 0, 20);
}

// A node that cannot read its store has forgotten what it voted for: it is another replica from
// then on.
TEST(Store, ANodeWhoseStoreIsLostGetsItsDataFromTheOthers) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  group.Kill(2);
  group.LoseStore(2);
  group.Start(2);
  EXPECT_TRUE(group.store(2).state().damaged);
  ASSERT_TRUE(PutMany(&group, 5, 10));
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return group.IsReplaced(2); }));
  EXPECT_FALSE(group.Status(2).has_value()) << "it has spoken as the replica that it was";
  group.Kill(2);
  group.Start(2);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_FALSE(group.store(2).state().damaged);
  group.Kill(1);
  ASSERT_TRUE(PutMany(&group, 10, 15));
  ExpectMany(&group, 0, 15);
}

// It is told to empty its store by the id of another replica alone.
TEST(Store, ALearnerWhoseStoreIsLostIsMadeAnew) {
  StoreGroup group({.nodes = 2});
  ASSERT_TRUE(PutMany(&group, 0, 5));
  ASSERT_TRUE(group.WaitForVoters(2));
  group.AddNode();
  group.HoldLog(3, true);
  ASSERT_TRUE(group.time().RunUntil(10'000, [&] { return !group.Statuses(3).empty(); }));
  group.Kill(3);
  group.HoldLog(3, false);
  group.LoseStore(3);
  group.Start(3);
  EXPECT_TRUE(group.store(3).state().damaged);
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return group.IsReplaced(3); }));
  group.Kill(3);
  group.Start(3);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
}

// A node that has lost its store has forgotten what its replicas had voted for, and one number of a
// replica does not tell for all of them.
TEST(Store, ANodeOfSeveralRangesWhoseStoreIsLostIsNotGivenItAgain) {
  StoreGroup group(ThreeWithFourRanges());
  ASSERT_TRUE(PutMany(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.Kill(2);
  group.LoseStore(2);
  group.Start(2);
  group.time().Run(60'000);
  EXPECT_FALSE(group.IsReplaced(2));
  EXPECT_TRUE(group.Statuses(2).empty()) << "it has spoken as a replica that it was";
  ExpectMany(&group, 0, 20);
}

}  // namespace
}  // namespace steno::store
