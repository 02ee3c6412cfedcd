#include "kv/store/store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "kv/api/error.h"
#include "kv/raft/codec.h"
#include "kv/store/store_rows_test_util.h"

namespace steno::store {
namespace {

using ::testing::HasSubstr;

constexpr int64_t kLongMs = 60'000;

TEST(Store, ServesWhatItWasBootstrappedWith) {
  StoreGroup group({.nodes = 1});
  EXPECT_EQ(group.Get("first"), "row");
  EXPECT_EQ(group.Get("second"), std::nullopt);
  EXPECT_TRUE(group.Put("second", "2"));
  EXPECT_EQ(group.Get("second"), "2");
  const auto status = group.Status(1);
  ASSERT_TRUE(status.has_value());
  EXPECT_TRUE(status->serves);
  EXPECT_EQ(status->voters, 1u);
}

TEST(Store, AsksElsewhereForARangeThatIsNotHere) {
  StoreGroup group({.nodes = 2});
  // Before the second node has got a replica.
  const auto response = group.Execute(2, {1, 1}, kv::GetRequest{.key = "first"});
  ASSERT_TRUE(response.has_value());
  EXPECT_TRUE(std::holds_alternative<kv::NotLeaseholder>(response->refusal()));
}

TEST(Store, KeepsWhatItHasAcknowledgedOverAPowerCut) {
  StoreGroup group({.nodes = 1});
  ASSERT_TRUE(PutMany(&group, 0, 20));
  // The engine was never flushed: all of it comes back through the log.
  group.CutPower(1);
  group.Start(1);
  ExpectMany(&group, 0, 20);
  EXPECT_EQ(group.Get("first"), "row");
  ASSERT_TRUE(PutMany(&group, 20, 25));
  group.CutPower(1);
  group.Start(1);
  ExpectMany(&group, 0, 25);
}

TEST(Store, AnswersARepeatedCommitAfterAPowerCutAsBefore) {
  StoreGroup group({.nodes = 1});
  ASSERT_TRUE(group.Put("a", "1"));
  kv::CommitRequest commit{.writes = {{"b", "2"}}};
  commit.expires_at = kv::Timestamp::FromWall(group.time().clock().WallUs()).Plus(60'000'000);
  auto first = group.Execute(1, {7, 7}, commit);
  ASSERT_TRUE(first.has_value() && first->ok());
  group.CutPower(1);
  group.Start(1);
  ASSERT_TRUE(group.Put("b", "3"));
  auto second = group.Execute(1, {7, 7}, commit);
  ASSERT_TRUE(second.has_value() && second->ok());
  EXPECT_EQ(std::get<kv::CommitReply>(first->replies()[0]).commit_ts,
            std::get<kv::CommitReply>(second->replies()[0]).commit_ts);
  EXPECT_EQ(group.Get("b"), "3");
}

TEST(Store, MakesNoReplicaForAMessageThatNoLeaderSends) {
  StoreGroup group({.nodes = 2});
  raft::Message message;
  message.type = raft::MessageType::kHeartbeat;
  message.term = 1;
  const auto tell = [&](uint64_t range, uint64_t from, uint64_t to) {
    message.from = raft::ReplicaId(from);
    message.to = raft::ReplicaId(to);
    group.store(2).OnRaft(kv::NodeId(1), {{kv::RangeId(range), message}});
  };
  tell(/*range=*/0, 1, 2);
  tell(/*range=*/1, 0, 2);
  tell(/*range=*/1, 1, 0);
  EXPECT_FALSE(group.Status(2).has_value());
  ASSERT_TRUE(group.Put("a", "1"));
}

TEST(Store, ServesOnlyAboveTheTimeOfItsFormerLife) {
  StoreGroup group({.nodes = 1});
  ASSERT_TRUE(group.Put("a", "1"));
  group.CutPower(1);
  // The machine comes back with a clock that is behind.
  group.time().clock().JumpWall(-8'000'000);
  group.Start(1);
  group.time().Run(5'000);
  const auto refused = group.Execute(1, {9, 9}, kv::GetRequest{.key = "a"});
  ASSERT_TRUE(refused.has_value());
  EXPECT_FALSE(refused->ok());
  EXPECT_FALSE(group.Status(1)->serves);
  group.time().Run(10'000);
  EXPECT_EQ(group.Get("a"), "1");
}

TEST(Store, CutsTheLogBelowWhatTheEngineHolds) {
  StoreGroup group({.nodes = 1, .tuning = {.keep_log_bytes = 4 << 10, .flush_log_bytes = 8 << 10}});
  ASSERT_TRUE(PutMany(&group, 0, 100));
  group.time().Run(5'000);
  const auto status = group.Status(1);
  EXPECT_GT(status->stats.truncations, 0u);
  EXPECT_LT(status->log_bytes, 30u << 10);
  // What the log has lost is in the engine.
  group.CutPower(1);
  group.Start(1);
  ExpectMany(&group, 0, 100);
}

TEST(Store, FillsNewNodes) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutMany(&group, 0, 10));
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
  ASSERT_TRUE(PutMany(&group, 10, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
}

TEST(Store, GoesOnWithoutItsLeader) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutMany(&group, 0, 10));
  ASSERT_TRUE(group.WaitForVoters(3));
  ASSERT_TRUE(group.Status(1)->serves);
  group.CutPower(1);
  ExpectMany(&group, 0, 10);
  ASSERT_TRUE(PutMany(&group, 10, 20));
  group.Start(1);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
  ExpectMany(&group, 0, 20);
}

TEST(Store, SendsASnapshotToWhoMissesWhatTheLogHasLost) {
  StoreGroup group(ThreeThatKeepLittleLog());
  ASSERT_TRUE(PutMany(&group, 0, 5));
  ASSERT_TRUE(group.WaitForVoters(3));
  const uint64_t before = group.Status(3)->stats.snapshots_installed;
  group.Cut(3, true);
  ASSERT_TRUE(PutMany(&group, 5, 105));
  group.time().Run(5'000);
  group.Cut(3, false);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Status(3)->stats.snapshots_installed, before + 1);
  EXPECT_EQ(group.Difference(1, 3), "");
  // It stays over a power cut.
  group.CutPower(3);
  group.Start(3);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
  ExpectMany(&group, 0, 105);
}

TEST(Store, ARowThatTakesLongAtTheSnapshotRateDoesNotEndTheStream) {
  StoreGroup group({.nodes = 1, .snapshot_rate = 32 << 10});
  ASSERT_TRUE(group.Put("a", std::string(600 << 10, 'x')));
  group.AddNode();
  ASSERT_TRUE(group.WaitForVoters(2));
  EXPECT_EQ(group.Difference(1, 2), "");
}

// A leader of a new term, whose log begins after its term, knows at the first sign of life that a
// follower needs a snapshot: the state may be in before the follower's disk has heard of the term.
TEST(Store, StartsAgainWithASnapshotOfATermThatItsLogHasNotHeardOf) {
  StoreGroup group(ThreeThatKeepLittleLog());
  ASSERT_TRUE(PutMany(&group, 0, 5));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.Cut(3, true);
  const uint64_t term = group.Status(1)->term;
  group.store(1).Drain();
  ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return group.Status(2)->serves; }));
  ASSERT_TRUE(PutMany(&group, 5, 105));
  group.time().Run(5'000);
  ASSERT_GT(group.Status(2)->term, term);
  group.HoldLog(3, true);
  group.Cut(3, false);
  ASSERT_TRUE(group.time().RunUntil(20'000, [&] {
    const auto applied = range::AppliedState::Read(group.engine(3), kv::RangeId(1));
    return applied->index > group.log(3).LastIndex(1);
  }));
  group.CutPower(3);
  group.HoldLog(3, false);
  group.Start(3);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(2, 3), "");
}

// The first that a new node's disk is told of its range is what a snapshot brought.
TEST(Store, LoadsAtItsStartWhatASnapshotBroughtAndTheLogHasNotHeardOf) {
  GroupOptions options = ThreeThatKeepLittleLog();
  options.nodes = 2;
  StoreGroup group(options);
  ASSERT_TRUE(PutMany(&group, 0, 5));
  ASSERT_TRUE(group.WaitForVoters(2));
  group.AddNode();
  group.HoldLog(3, true);
  ASSERT_TRUE(group.time().RunUntil(
      20'000, [&] { return group.Status(1)->descriptor.replicas.size() == 3; }));
  // The leader knows what it needs without a word that its log would have to hold first.
  group.Cut(3, true);
  ASSERT_TRUE(PutMany(&group, 5, 105));
  group.time().Run(5'000);
  group.Cut(3, false);
  ASSERT_TRUE(group.time().RunUntil(20'000, [&] {
    return range::AppliedState::Read(group.engine(3), kv::RangeId(1)).has_value();
  }));
  ASSERT_FALSE(group.log(3).State(1).has_value());
  group.CutPower(3);
  group.HoldLog(3, false);
  group.Cut(3, true);
  group.Start(3);
  ASSERT_TRUE(group.Status(3).has_value()) << "before anybody has told it of the range";
  EXPECT_EQ(group.Status(3)->last_index, group.Status(3)->applied);
  group.Cut(3, false);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
}

TEST(Store, AcknowledgesNothingAfterAFailedSync) {
  StoreGroup group({.nodes = 1});
  ASSERT_TRUE(group.Put("a", "1"));
  group.files(1).FailSync(1);
  kv::CommitRequest commit{.writes = {{"a", "2"}}};
  commit.expires_at = kv::Timestamp::FromWall(group.time().clock().WallUs()).Plus(60'000'000);
  const auto response = group.Execute(1, {8, 8}, commit, kLongMs);
  EXPECT_FALSE(group.fatal(1).ok());
  EXPECT_FALSE(response.has_value() && response->ok());
  // The process ends; the machine tells what the disk had.
  group.CutPower(1);
  group.Start(1);
  const auto value = group.Get("a");
  EXPECT_TRUE(value == "1" || value == "2") << value.value_or("none");
}

TEST(Store, HandsLeadershipOverWhenItDrains) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(group.Put("a", "1"));
  ASSERT_TRUE(group.WaitForVoters(3));
  ASSERT_TRUE(group.Status(1)->serves);
  bool drained = false;
  group.store(1).Drain();
  group.store(1).WhenDrained([&drained] { drained = true; });
  EXPECT_TRUE(group.time().RunUntil(2'000, [&drained] { return drained; }));
  EXPECT_FALSE(group.Status(1)->leader);
  const auto refused = group.Execute(1, {6, 6}, kv::GetRequest{.key = "a"});
  ASSERT_TRUE(refused.has_value());
  EXPECT_FALSE(refused->ok());
  EXPECT_TRUE(group.Put("a", "2"));
  EXPECT_EQ(group.Get("a"), "2");
}

// Within less than an election takes, so somebody was asked who could say yes.
TEST(Store, HandsLeadershipToWhoLivesWhereOthersHaveAsMuchOfTheLog) {
  for (const int dead : {2, 3}) {
    StoreGroup group({.nodes = 3});
    MakeThree(&group);
    group.Kill(dead);
    group.time().Run(4'000);
    ASSERT_TRUE(group.Status(1)->serves);
    group.store(1).Drain();
    const int other = 5 - dead;
    EXPECT_TRUE(group.time().RunUntil(500, [&] { return group.Status(other)->leader; })) << dead;
  }
}

TEST(Store, ALeaderWithAFullDiskHandsLeadershipToANodeWithSpace) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  group.SetFreeBytes(1, StoreGroup::kReserveBytes - 1);
  group.SetFreeBytes(2, StoreGroup::kReserveBytes - 1);
  EXPECT_TRUE(group.time().RunUntil(5'000, [&] { return group.Status(3)->serves; }));
  ASSERT_TRUE(PutMany(&group, 5, 10));
  group.time().Run(5'000);
  EXPECT_TRUE(group.Status(3)->serves) << "it stays there";
  // The full ones still take what the leader commits.
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
}

TEST(Store, WhereAllDisksAreFullTheLeaderStaysAndRefusesCommands) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  for (int n : {2, 3, 1}) {
    group.SetFreeBytes(n, StoreGroup::kReserveBytes - 1);
    group.time().Run(2'000);  // until the others know
  }
  const uint64_t term = group.Status(1)->term;
  group.time().Run(5'000);
  ASSERT_TRUE(group.Status(1)->serves);
  EXPECT_EQ(group.Status(1)->term, term);
  kv::CommitRequest commit{.writes = {{"a", "2"}}};
  commit.expires_at = kv::Timestamp::FromWall(group.time().clock().WallUs()).Plus(60'000'000);
  const auto refused = group.Execute(1, {9, 9}, commit);
  ASSERT_TRUE(refused.has_value() && !refused->ok());
  EXPECT_TRUE(std::holds_alternative<kv::DiskFull>(refused->refusal()));
  ExpectMany(&group, 0, 5);
  group.SetFreeBytes(2, StoreGroup::kReserveBytes);
  EXPECT_TRUE(group.time().RunUntil(5'000, [&] { return group.Status(2)->serves; }));
  ASSERT_TRUE(PutMany(&group, 5, 10));
}

// The last node runs out of memory, and the first one leads.
void ExpectLongKeysRefusedButDeleted(int nodes) {
  StoreGroup group({.nodes = nodes});
  ASSERT_TRUE(group.WaitForVoters(nodes));
  ASSERT_TRUE(group.Put("a", "1"));
  const std::string long_key(300 << 10, 'z');
  ASSERT_TRUE(group.Put(long_key, "1"));
  // Until a compaction has made it the last key of a file.
  for (int i = 0; i < 9; ++i) {
    ASSERT_TRUE(group.Put("a", "2"));
    group.time().Run(500);
    ASSERT_TRUE(group.FlushEngine(nodes).ok());
  }
  group.time().Run(1'100);
  kv::CommitRequest commit{.writes = {{long_key + "2", "2"}}};
  commit.expires_at = kv::Timestamp::FromWall(group.time().clock().WallUs()).Plus(60'000'000);
  const auto refused = group.Execute(1, {9, 9}, commit);
  ASSERT_TRUE(refused.has_value() && !refused->ok());
  EXPECT_THAT(kv::ToString(refused->refusal()), HasSubstr(kv::kNoMemoryForStoredKeys));
  EXPECT_TRUE(group.Put("a", "3"));
  commit.writes = {{long_key, std::nullopt}};
  const auto deleted = group.Execute(1, {9, 10}, commit);
  EXPECT_TRUE(deleted.has_value() && deleted->ok());
}

TEST(Store, RefusesLongKeysBeyondTheirMemoryButDeletesThem) {
  ExpectLongKeysRefusedButDeleted(1);
}

TEST(Store, RefusesLongKeysBeyondTheMemoryOfAFollower) {
  ExpectLongKeysRefusedButDeleted(3);
}

TEST(Store, AFollowerWithoutSpaceLetsAppendsFallAndCatchesUpLater) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  group.SetFreeBytes(3, StoreGroup::kReserveBytes / 2 - 1);
  group.time().Run(200);
  const uint64_t before = group.Status(3)->last_index;
  ASSERT_TRUE(PutMany(&group, 5, 50));
  EXPECT_EQ(group.Status(3)->last_index, before);
  // It does not keep the others from electing a leader, either.
  group.CutPower(1);
  group.time().Run(10'000);
  EXPECT_EQ(group.Status(3)->last_index, before);
  EXPECT_FALSE(group.Status(3)->serves);
  group.Start(1);
  ASSERT_TRUE(PutMany(&group, 50, 60));
  group.SetFreeBytes(3, StoreGroup::kReserveBytes);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
  ExpectMany(&group, 0, 60);
}

TEST(Store, ANewLeaderServesReadsWhileNoDiskTakesAppends) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  ASSERT_TRUE(group.WaitForVoters(3));
  for (int n : {2, 3, 1}) group.SetFreeBytes(n, 0);
  group.time().Run(2'000);
  for (int n : {1, 2, 3}) {
    group.Kill(n);
    group.Start(n);
  }
  ExpectMany(&group, 0, 5);
}

TEST(Store, ALeaderThatCannotCommitEndsAllWaitsAndServesOtherKeys) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  group.SetFreeBytes(2, 0);
  group.Kill(3);
  group.time().Run(200);
  kv::CommitRequest commit{.writes = {{"stuck", "1"}}};
  commit.expires_at = group.Now(1).Plus(kLongMs * 1000);
  const auto proposed = group.Execute(1, {9, 9}, commit, 20'000);
  ASSERT_TRUE(proposed.has_value() && !proposed->ok());
  EXPECT_TRUE(std::holds_alternative<kv::Ambiguous>(proposed->refusal()));
  EXPECT_FALSE(group.Status(1)->serves);
  const auto read = group.Execute(1, {9, 10}, kv::GetRequest{.key = "stuck"});
  ASSERT_TRUE(read.has_value() && !read->ok());
  EXPECT_TRUE(std::holds_alternative<kv::Unavailable>(read->refusal()));
  EXPECT_EQ(group.Get("first"), "row");
  group.SetFreeBytes(2, StoreGroup::kReserveBytes);
  EXPECT_EQ(group.Get("stuck"), "1");
  EXPECT_TRUE(group.Status(1)->serves);
}

TEST(Store, ACommitOutwaitsFollowersThatAreOnlySlow) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  for (int n : {2, 3}) group.HoldLog(n, true);
  kv::CommitRequest commit{.writes = {{"slow", "1"}}};
  commit.expires_at = group.Now(1).Plus(kLongMs * 1000);
  EXPECT_FALSE(group.Execute(1, {9, 9}, commit, 20'000).has_value());
  for (int n : {2, 3}) group.HoldLog(n, false);
  EXPECT_EQ(group.Get("slow"), "1");
}

TEST(Store, AFollowerWhoseEngineIsSlowTakesInOnlySoMuchAndCatchesUpLater) {
  StoreGroup group(
      {.nodes = 3, .tuning = {.apply_here_bytes_max = 1, .apply_backlog_bytes_max = 8 << 10}});
  MakeThree(&group);
  ASSERT_TRUE(group.WaitForVoters(3));
  const uint64_t before = group.Status(3)->last_index;
  group.HoldApplier(3, true);
  ASSERT_TRUE(PutMany(&group, 5, 205));
  group.time().Run(2'000);
  const uint64_t taken = group.Status(3)->last_index - before;
  // A commit of 500 bytes: a dozen, and what may come in one message.
  EXPECT_GE(taken, 10u);
  EXPECT_LE(taken, 60u);
  // It is neither lost nor in the way.
  EXPECT_EQ(group.Status(1)->leader_node, group.Status(3)->leader_node);
  group.HoldApplier(3, false);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 3), "");
  ExpectMany(&group, 0, 205);
}

TEST(Bootstrap, LeavesAStoreThatHoldsARangeAsItIs) {
  storage::MemoryDisk disk;
  storage::MemFileSystem files;
  const kv::Timestamp at = kv::Timestamp::FromWall(1);
  const kv::NodeId node(1);
  const auto engine = storage::RocksEngine::Open({.dir = "/state", .memory_disk = &disk});
  ASSERT_TRUE(engine.ok()) << engine.status();
  auto log = storage::RaftLog::Open(&files, "/raft", {.store_seed = 1});
  ASSERT_TRUE(log.ok()) << log.status();
  ASSERT_TRUE(BootstrapStore(engine->get(), log->get(), node, {{"first", "row"}}, at).ok());
  storage::LogBatch batch;
  const std::vector<storage::LogEntry> entries = {{.index = 2, .term = 1}};
  batch.AddEntries(1, entries);
  ASSERT_TRUE((*log)->Write(std::move(batch), true).ok());

  EXPECT_TRUE(absl::IsFailedPrecondition(
      BootstrapStore(engine->get(), log->get(), node, {{"other", "row"}}, at)));
  EXPECT_EQ((*log)->LastIndex(1), 2u);

  // Either half is enough to be refused.
  auto other_log = storage::RaftLog::Open(&files, "/other", {.store_seed = 2});
  ASSERT_TRUE(other_log.ok()) << other_log.status();
  EXPECT_TRUE(absl::IsFailedPrecondition(
      BootstrapStore(engine->get(), other_log->get(), node, {{"other", "row"}}, at)));
  EXPECT_TRUE((*other_log)->Ranges().empty());
  const auto other_engine = storage::RocksEngine::Open({.dir = "/other", .memory_disk = &disk});
  ASSERT_TRUE(other_engine.ok()) << other_engine.status();
  EXPECT_TRUE(absl::IsFailedPrecondition(
      BootstrapStore(other_engine->get(), log->get(), node, {{"other", "row"}}, at)));
  EXPECT_EQ((*log)->LastIndex(1), 2u);
}

int LeaderOf(StoreGroup* group) {
  for (int n = 1;; n = n % 3 + 1) {
    const std::optional<RangeStatus> status = group->Status(n);
    if (status.has_value() && status->serves) return n;
    group->time().Run(10);
  }
}

TEST(Store, ProposalsGatherWhileTheLogIsWritten) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutMany(&group, 0, 5));
  ASSERT_TRUE(group.WaitForVoters(3));
  const int leader = LeaderOf(&group);
  const int follower = leader == 1 ? 2 : 1;
  group.HoldLog(leader, true);
  const uint64_t before = group.log(follower).Stats().writes;
  for (int i = 0; i < 20; ++i) {
    kv::CommitRequest commit{.writes = {{Name(i), "together"}}};
    commit.expires_at = group.Now(leader).Plus(60'000'000);
    const kv::TxnId txn{.high = 9, .low = static_cast<uint64_t>(i) + 1};
    EXPECT_FALSE(group.Execute(leader, txn, commit, /*ms=*/5).has_value());
  }
  group.HoldLog(leader, false);
  ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return group.Get(Name(19)) == "together"; }));
  EXPECT_LE(group.log(follower).Stats().writes, before + 5);
}

TEST(Store, HoldsSeveralRanges) {
  StoreGroup group(ThreeWithFourRanges());
  ASSERT_TRUE(PutMany(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Statuses(1).size(), 4u);
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
  // Each has what is its own.
  const auto commits = [&](uint64_t range) {
    uint64_t sum = 0;
    for (const int n : {1, 2, 3}) sum += group.Status(n, kv::RangeId(range))->stats.commits;
    return sum;
  };
  EXPECT_EQ(commits(1), 2u);
  EXPECT_EQ(commits(2), 5u);
  EXPECT_EQ(commits(3), 8u);
  EXPECT_EQ(commits(4), 5u);
  group.CutPower(1);
  ExpectMany(&group, 0, 20);
  ASSERT_TRUE(PutMany(&group, 20, 25));
  group.Start(1);
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
  for (const int n : {1, 2, 3}) group.CutPower(n);
  for (const int n : {1, 2, 3}) group.Start(n);
  ExpectMany(&group, 0, 25);
}

TEST(Store, RefusesWhatIsAnotherRangesAndSaysWhose) {
  StoreGroup group({.nodes = 1, .borders = {"m"}});
  ASSERT_TRUE(group.Put("a", "1"));
  // Nobody has told yet that "x" is not the first range's.
  const auto refused = group.Execute(1, {5, 5}, kv::GetRequest{.key = "x"});
  ASSERT_TRUE(refused.has_value() && !refused->ok());
  EXPECT_EQ(kv::ToString(refused->refusal()), "WrongRange(r2 [m, \\xff))");
  const auto found = group.Execute(1, {5, 5}, kv::GetRequest{.key = "x"});
  EXPECT_TRUE(found.has_value() && found->ok());
  const auto both = group.Execute(1, {5, 5}, kv::ScanRequest{.span = {"a", "x"}});
  ASSERT_TRUE(both.has_value() && !both->ok());
  EXPECT_EQ(kv::ToString(both->refusal()), "WrongRange(r1 [\\x02, m) r2 [m, \\xff))");
}

// The log's files are all ranges', and leave from the oldest on.
TEST(Store, ARangeThatNobodyWritesToDoesNotKeepTheLog) {
  StoreGroup group({.nodes = 3,
                    .borders = {"m"},
                    .tuning = {.keep_log_bytes = 4 << 10, .flush_log_bytes = 8 << 10}});
  ASSERT_TRUE(group.Put("x", "1"));
  ASSERT_TRUE(PutMany(&group, 0, 300));
  group.time().Run(5'000);
  ASSERT_TRUE(PutMany(&group, 0, 300));
  group.time().Run(5'000);
  ASSERT_TRUE(PutMany(&group, 0, 50));
  for (const int n : {1, 2, 3}) EXPECT_LT(group.log(n).TotalBytes(), 150u << 10) << n;
  EXPECT_EQ(group.Get("x"), "1");
}

// Lease extensions write hard states, behind entries that are too few to cause a flush.
TEST(Store, KeepsTheLogOfAnIdleClusterBounded) {
  for (GroupOptions options : {ThreeWithFourRanges(), GroupOptions{.nodes = 3}}) {
    options.tuning = {.keep_log_bytes = 16 << 10, .flush_log_bytes = 16 << 10};
    StoreGroup group(options);
    ASSERT_TRUE(PutMany(&group, 0, 3));
    ASSERT_TRUE(group.WaitForVoters(3));
    const uint64_t before = group.log(2).Stats().written_bytes;
    constexpr uint64_t kWritten = 128 << 10;
    ASSERT_TRUE(group.time().RunUntil(
        3'600'000, [&] { return group.log(2).Stats().written_bytes > before + kWritten; }));
    EXPECT_LT(group.log(2).TotalBytes(), kWritten / 2);
  }
}

TEST(Store, ServesReadsWhileTheEngineStallsWrites) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  const uint64_t term = group.Status(1)->term;
  const uint64_t applied = group.Status(1)->applied;
  group.SimulateBacklog(1, true);
  group.HoldApplier(1, true);
  const kv::CommitRequest commit{.writes = {{Name(7), "7."}},
                                 .expires_at = group.Now(1).Plus(20'000'000)};
  EXPECT_FALSE(group.Execute(1, kv::TxnId{1, 777}, commit, 5'000).has_value());
  EXPECT_EQ(group.Status(1)->applied, applied);
  ExpectMany(&group, 0, 5);
  EXPECT_EQ(group.Status(1)->term, term);
  group.HoldApplier(1, false);
  ExpectMany(&group, 7, 8);
}

TEST(CheckStore, NoticesALogThatHasLostItsLatestPart) {
  storage::MemoryDisk disk;
  storage::MemFileSystem files;
  const auto engine = storage::RocksEngine::Open({.dir = "/state", .memory_disk = &disk});
  ASSERT_TRUE(engine.ok()) << engine.status();
  const auto log = storage::RaftLog::Open(&files, "/raft", {.store_seed = 1});
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_TRUE(CheckStore(**engine, **log).ok());
  ASSERT_TRUE(BootstrapStore(engine->get(), log->get(), kv::NodeId(1), {}, kv::Timestamp(1)).ok());
  EXPECT_TRUE(CheckStore(**engine, **log).ok());
  std::string hard_state;
  raft::EncodeHardState({.term = 1, .vote = {}, .commit = 2}, &hard_state);
  storage::LogBatch batch;
  batch.SetHardState(1, hard_state);
  ASSERT_TRUE((*log)->Write(std::move(batch), true).ok());
  EXPECT_TRUE(absl::IsDataLoss(CheckStore(**engine, **log)));
  // And a state that ends before the log begins.
  const auto empty = storage::RocksEngine::Open({.dir = "/empty", .memory_disk = &disk});
  ASSERT_TRUE(empty.ok()) << empty.status();
  storage::LogBatch reset;
  reset.Reset(1, 7, 1);
  ASSERT_TRUE((*log)->Write(std::move(reset), true).ok());
  EXPECT_TRUE(absl::IsDataLoss(CheckStore(**empty, **log)));
}

}  // namespace
}  // namespace steno::store
