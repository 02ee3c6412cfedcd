// What messages made by hand do to one replica: cases that this implementation's own leaders do not
// produce, and that the protocol allows or that arrive late.
#include "kv/raft/core.h"

#include <gtest/gtest.h>

#include <utility>

#include "base/check.h"
#include "kv/raft/memory_log_storage.h"

namespace steno::raft {
namespace {

const ReplicaId kSelf(1), kLeader(2), kOther(3);
constexpr int64_t kSecond = 1'000'000'000;

class RaftNodeTest : public testing::Test {
 protected:
  RaftNodeTest() : storage_({.voters = {kSelf, kLeader, kOther}}) {
    storage_.Append({{.index = 1, .term = 1}, {.index = 2, .term = 2}, {.index = 3, .term = 2}});
    storage_.SetHardState({.term = 3});
    Restart();
  }

  void Restart() {
    Config config;
    config.id = kSelf;
    node_ = std::make_unique<Core>(config, &storage_, Rng(1));
  }

  // Only then can a heartbeat commit.
  void EndLogInLeadersTerm() {
    storage_.Append({{.index = 4, .term = 3}});
    Restart();
  }

  static Message FromLeader(MessageType type) {
    Message m;
    m.type = type;
    m.from = kLeader;
    m.to = kSelf;
    m.term = 3;
    return m;
  }

  MemoryLogStorage storage_;
  std::unique_ptr<Core> node_;
};

// Loses its front between two reads, as a log that is truncated on another thread.
class ShrinkingLogStorage : public MemoryLogStorage {
 public:
  using MemoryLogStorage::MemoryLogStorage;
  std::vector<Entry> Entries(uint64_t lo, uint64_t hi, uint64_t bytes_max) const override {
    if (truncate_to != 0) {
      const_cast<ShrinkingLogStorage*>(this)->TruncateUpTo(std::exchange(truncate_to, 0));
    }
    return MemoryLogStorage::Entries(lo, hi, bytes_max);
  }
  mutable uint64_t truncate_to = 0;
};

// A leader of term 4 whose log goes from 1 to 4, and a learner that it knows nothing of yet.
class RaftLeaderTest : public testing::Test {
 protected:
  RaftLeaderTest() : storage_({.voters = {kSelf}, .learners = {kOther}}) {
    storage_.Append({{.index = 1, .term = 1}, {.index = 2, .term = 2}, {.index = 3, .term = 2}});
    storage_.SetHardState({.term = 3, .commit = 3});
    Config config;
    config.id = kSelf;
    config.applied_index = 3;
    node_ = std::make_unique<Core>(config, &storage_, Rng(1));
    CHECK(node_->Campaign(kSecond));
    while (node_->HasReady()) Turn();
    CHECK(node_->role() == Role::kLeader);
  }

  std::vector<Message> Turn() {
    const Ready ready = node_->TakeReady();
    storage_.Persist(ready);
    if (ready.persist_id != 0) node_->OnPersisted(ready.persist_id);
    return ready.messages;
  }

  static Message Answer(uint64_t index) {
    Message m;
    m.type = MessageType::kAppendResp;
    m.from = kOther;
    m.to = kSelf;
    m.term = 4;
    m.index = index;
    return m;
  }

  ShrinkingLogStorage storage_;
  std::unique_ptr<Core> node_;
};

TEST_F(RaftNodeTest, APreCandidateWithdrawsOnlyForABetterOne) {
  const auto role_after = [this](ElectionRules rules, uint64_t index) {
    Restart();
    node_->election_timer().set_rules(std::move(rules));
    CHECK(node_->Campaign(100 * kSecond));
    Message m = FromLeader(MessageType::kPreVote);
    m.term = 4;
    m.index = index;
    m.log_term = 2;
    node_->Step(std::move(m), 100 * kSecond);
    return node_->role();
  };
  EXPECT_EQ(role_after({}, 4), Role::kPreCandidate);
  EXPECT_EQ(role_after({.breaks_ties = true}, 4), Role::kFollower);
  EXPECT_EQ(role_after({.breaks_ties = true}, 3), Role::kPreCandidate);
  EXPECT_EQ(role_after({.preferred = {kLeader}, .breaks_ties = true}, 3), Role::kFollower);
  EXPECT_EQ(role_after({.preferred = {kLeader}, .breaks_ties = true}, 2), Role::kPreCandidate);
}

TEST_F(RaftLeaderTest, SendsASnapshotWhereTheLogIsTruncatedWhileItReads) {
  Message refusal = Answer(3);
  refusal.reject = true;
  refusal.reject_hint = 1;
  node_->Step(refusal, kSecond);
  storage_.truncate_to = 3;
  const std::vector<Message> sent = Turn();
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].type, MessageType::kSnapshot);
  EXPECT_EQ(sent[0].snapshot->index, 3u);
}

TEST(RaftFiveVoters, AFollowerCompletesTheQuorumOnlyAsTheThird) {
  const ReplicaId gateway(2), second(3);
  MemoryLogStorage storage({.voters = {kSelf, gateway, second, ReplicaId(4), ReplicaId(5)}});
  Config config;
  config.id = kSelf;
  Core node(config, &storage, Rng(1));
  const auto persist = [&] {
    while (node.HasReady()) {
      const Ready ready = node.TakeReady();
      storage.Persist(ready);
      if (ready.persist_id != 0) node.OnPersisted(ready.persist_id);
    }
  };
  const auto answer = [&](MessageType type, ReplicaId from) {
    persist();
    Message m;
    m.type = type;
    m.from = from;
    m.to = kSelf;
    m.term = 1;
    m.index = node.last_index();
    node.Step(m, 10 * kSecond);
  };
  ASSERT_TRUE(node.Campaign(10 * kSecond));
  for (const MessageType type :
       {MessageType::kPreVoteResp, MessageType::kVoteResp, MessageType::kAppendResp}) {
    answer(type, gateway);
    answer(type, second);
  }
  ASSERT_EQ(node.commit(), 1u);
  node.Propose(MakePayload("a"), 10 * kSecond);
  persist();
  EXPECT_FALSE(node.CompletesQuorum(gateway, 2));
  answer(MessageType::kAppendResp, second);
  EXPECT_TRUE(node.CompletesQuorum(gateway, 2));
  EXPECT_FALSE(node.CompletesQuorum(second, 2));
}

TEST_F(RaftLeaderTest, SendsTogetherWhatItGathers) {
  node_->Step(Answer(4), kSecond);
  Turn();
  for (const char* data : {"a", "b"}) {
    node_->Propose(MakePayload(data), kSecond);
    node_->Gather();
  }
  EXPECT_FALSE(node_->HasReady());
  // Nobody else waits for it.
  ASSERT_TRUE(node_->ExtendLeaseUntil(7, kSecond));
  std::vector<Message> sent = Turn();
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].type, MessageType::kHeartbeat);
  EXPECT_EQ(node_->commit(), 4u);
  node_->EndGathering();
  sent = Turn();
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].entries.size(), 2u);
  EXPECT_EQ(node_->commit(), 6u);
}

TEST_F(RaftLeaderTest, DoesNotBelieveThatAFollowerHasMoreThanItself) {
  node_->Step(Answer(99), kSecond);
  EXPECT_EQ(node_->tracker().Find(kOther)->match(), 0u);
  node_->Step(Answer(4), kSecond);
  EXPECT_EQ(node_->tracker().Find(kOther)->match(), 4u);
}

// The log behind what an append covers may still be another leader's.
TEST_F(RaftNodeTest, CommitsOnlyWhatTheAppendShowsToMatch) {
  Message m = FromLeader(MessageType::kAppend);
  m.index = 1;
  m.log_term = 1;
  m.entries = {{.index = 2, .term = 2}};
  m.commit = 3;
  node_->Step(m, kSecond);
  EXPECT_EQ(node_->commit(), 2u);
  EXPECT_EQ(node_->last_index(), 3u);
}

TEST_F(RaftNodeTest, IgnoresWhatIsForOthersOrFromItself) {
  Message m = FromLeader(MessageType::kHeartbeat);
  m.to = kOther;
  node_->Step(m, kSecond);
  m = FromLeader(MessageType::kHeartbeat);
  m.from = kSelf;
  node_->Step(m, kSecond);
  EXPECT_FALSE(node_->HasReady());
}

TEST_F(RaftNodeTest, AVoteIsRefusedInTheLeaseAndGrantedAfterIt) {
  node_->Step(FromLeader(MessageType::kHeartbeat), kSecond);
  Message vote = FromLeader(MessageType::kVote);
  vote.from = kOther;
  vote.term = 9;
  vote.index = 3;
  vote.log_term = 2;
  node_->Step(vote, kSecond + kLeaseNsMax - 1);
  EXPECT_EQ(node_->term(), 3u) << "not even the term changes";
  node_->Step(vote, kSecond + kLeaseNsMax);
  EXPECT_EQ(node_->term(), 9u);
  EXPECT_EQ(node_->hard_state().vote, kOther);
}

TEST_F(RaftNodeTest, APromiseLastsForAsLongAsTheLeaderSays) {
  Message heartbeat = FromLeader(MessageType::kHeartbeat);
  heartbeat.lease_ns = kSecond / 2;
  node_->Step(heartbeat, 2 * kSecond);
  Message vote = FromLeader(MessageType::kVote);
  vote.from = kOther;
  vote.term = 9;
  vote.index = 3;
  vote.log_term = 2;
  node_->Step(vote, 2 * kSecond + kSecond / 2 - 1);
  EXPECT_EQ(node_->term(), 3u);
  node_->Step(vote, 2 * kSecond + kSecond / 2);
  EXPECT_EQ(node_->term(), 9u);
}

TEST_F(RaftNodeTest, ATransferDoesNotWaitForTheLease) {
  node_->Step(FromLeader(MessageType::kHeartbeat), kSecond);
  Message vote = FromLeader(MessageType::kVote);
  vote.from = kOther;
  vote.term = 4;
  vote.index = 3;
  vote.log_term = 2;
  vote.transfer = true;
  node_->Step(vote, kSecond + 1);
  EXPECT_EQ(node_->hard_state().vote, kOther);
}

TEST_F(RaftNodeTest, LeaseUntilNeverDecreases) {
  Message m = FromLeader(MessageType::kHeartbeat);
  m.lease_until = 50;
  node_->Step(m, kSecond);
  m.lease_until = 40;
  node_->Step(m, kSecond);
  EXPECT_EQ(node_->hard_state().lease_until, 50u);
}

TEST_F(RaftNodeTest, AHeartbeatCommitsNothingInALogOfEarlierTerms) {
  Message m = FromLeader(MessageType::kHeartbeat);
  m.commit = 3;
  node_->Step(m, kSecond);
  EXPECT_EQ(node_->commit(), 0u);
}

TEST_F(RaftNodeTest, ACommitIndexIsWrittenWithWhatElseIs) {
  EndLogInLeadersTerm();
  Message m = FromLeader(MessageType::kHeartbeat);
  m.commit = 3;
  node_->Step(m, kSecond);
  const Ready ready = node_->TakeReady();
  EXPECT_FALSE(ready.hard_state.has_value());
  EXPECT_EQ(ready.persist_id, 0u);
  EXPECT_EQ(ready.committed.size(), 3u);
  EXPECT_FALSE(node_->HasReady());
  m.lease_until = 50;
  node_->Step(m, kSecond);
  const Ready next = node_->TakeReady();
  ASSERT_TRUE(next.hard_state.has_value());
  EXPECT_EQ(next.hard_state->commit, 3u);
}

TEST_F(RaftNodeTest, AppliedAboveTheStoredCommitIsCommitted) {
  Config config;
  config.id = kSelf;
  config.applied_index = 2;
  Core node(config, &storage_, Rng(1));
  EXPECT_EQ(node.commit(), 2u);
  EXPECT_FALSE(node.HasReady()) << "entries 1 and 2 are not applied again";
}

TEST_F(RaftNodeTest, ACommitIndexIsWrittenAloneWhereItMustStay) {
  EndLogInLeadersTerm();
  Message m = FromLeader(MessageType::kHeartbeat);
  m.commit = 3;
  node_->Step(m, kSecond);
  (void)node_->TakeReady();
  node_->PersistCommit();
  ASSERT_TRUE(node_->HasReady());
  const Ready ready = node_->TakeReady();
  EXPECT_NE(ready.persist_id, 0u);
  ASSERT_TRUE(ready.hard_state.has_value());
  EXPECT_EQ(ready.hard_state->commit, 3u);
  EXPECT_FALSE(node_->HasReady());
}

// Three replicas of a group that begins, at index 1 of term 1.
class RaftBeginTest : public testing::Test {
 protected:
  RaftBeginTest() : storage_({.voters = {kSelf, kLeader, kOther}}) {
    storage_.Install({.index = 1, .term = 1, .conf = {.voters = {kSelf, kLeader, kOther}}});
    storage_.SetHardState({.term = 1, .commit = 1, .lease_until = 900});
    Config config;
    config.id = kSelf;
    config.applied_index = 1;
    node_ = std::make_unique<Core>(config, &storage_, Rng(1));
  }

  std::vector<Message> Turn() {
    const Ready ready = node_->TakeReady();
    storage_.Persist(ready);
    if (ready.persist_id != 0) node_->OnPersisted(ready.persist_id);
    std::vector<Message> sent = ready.messages;
    sent.insert(sent.end(), ready.messages_after_persist.begin(),
                ready.messages_after_persist.end());
    return sent;
  }

  MemoryLogStorage storage_;
  std::unique_ptr<Core> node_;
};

TEST_F(RaftBeginTest, TheFirstLeaderBeginsWhereTheGroupBeforeHasServed) {
  ASSERT_TRUE(node_->CampaignFirst(/*served_until=*/700, /*now_ns=*/1));
  const std::vector<Message> sent = Turn();
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[0].type, MessageType::kVote);
  EXPECT_TRUE(sent[0].transfer) << "voters have promised to wait since they began";
  Message vote;
  vote.type = MessageType::kVoteResp;
  vote.from = kOther;
  vote.to = kSelf;
  vote.term = 2;
  node_->Step(vote, 2);
  ASSERT_EQ(node_->role(), Role::kLeader);
  EXPECT_EQ(node_->ServedUntil(), 700u);
  EXPECT_EQ(node_->InheritedLeaseUntil(), 900u);
}

TEST_F(RaftBeginTest, WhoHasHeardOfALeaderIsNotTheFirst) {
  Message heartbeat;
  heartbeat.type = MessageType::kHeartbeat;
  heartbeat.from = kLeader;
  heartbeat.to = kSelf;
  heartbeat.term = 2;
  node_->Step(heartbeat, 1);
  EXPECT_FALSE(node_->CampaignFirst(700, 2));
  EXPECT_EQ(node_->leader(), kLeader);
}

using RaftNodeDeathTest = RaftNodeTest;

TEST_F(RaftNodeDeathTest, RefusesALogThatLostCommittedEntries) {
  storage_.SetHardState({.term = 3, .commit = 4});
  Config config;
  config.id = kSelf;
  EXPECT_DEATH(Core(config, &storage_, Rng(1)), "lost committed entries");
}

TEST_F(RaftNodeDeathTest, RefusesAnElectionTimeoutBelowTheLease) {
  Config config;
  config.id = kSelf;
  config.election_ticks = 5;
  EXPECT_DEATH(Core(config, &storage_, Rng(1)), "lease_duration_ns");
}

}  // namespace
}  // namespace steno::raft
