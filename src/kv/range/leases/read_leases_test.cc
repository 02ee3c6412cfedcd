#include "kv/range/leases/read_leases.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

#include "kv/range/replica_group_test_util.h"

namespace steno::range {
namespace {

void RestartWithDescriptor(TestMember* member, const RangeDescriptor& descriptor) {
  storage::WriteBatch batch;
  batch.Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(kTestRange), descriptor.Encode());
  EXPECT_TRUE(member->engine().Write(std::move(batch)).ok());
  member->Start();
}

TEST(SchemaLeases, OutlastAMergeIntoOneRangeAndATransfer) {
  for (const bool has_merged : {false, true}) {
    TestGroup group(3);
    RangeDescriptor descriptor = group.member(1).replica().descriptor();
    descriptor.has_merged = has_merged;
    for (int n = 1; n <= group.size(); ++n) RestartWithDescriptor(&group.member(n), descriptor);
    const auto elapse = [&group](int ticks) {
      for (int tick = 0; tick < ticks; ++tick) {
        group.Advance(kTestTickMs);
        for (int n = 1; n <= group.size(); ++n) group.member(n).replica().Tick();
        group.Pump();
      }
    };
    TestMember& successor = group.member(2);
    uint64_t txns = 0;
    const auto changes_catalog = [&] {
      kv::BatchRequest batch;
      batch.range = kTestRange;
      batch.txn.id = kv::TxnId{1, ++txns};
      batch.txn.read_ts = batch.txn.uncertainty_limit = successor.hlc().Now();
      kv::CommitRequest commit;
      commit.writes.push_back({kv::keys::Descriptor(52), "value"});
      commit.expires_at = batch.txn.read_ts.Plus(10'000'000);
      batch.requests.emplace_back(std::move(commit));
      const auto committed = std::make_shared<bool>(false);
      successor.replica().Execute(std::move(batch), [committed](const kv::BatchResponse& response) {
        *committed = response.ok();
      });
      group.Pump();
      return *committed;
    };
    group.Advance(1'600);
    group.member(1).replica().raft().Campaign(group.member(1).clock().MonotonicNs());
    group.Pump();
    elapse(20);
    group.member(1).replica().GiveLeadershipAway(TransferReason::kEvacuate, kv::NodeId(2));
    elapse(2);
    ASSERT_TRUE(successor.replica().ServesNow());
    EXPECT_EQ(changes_catalog(), !has_merged);
    elapse(20);
    EXPECT_TRUE(changes_catalog());
  }
}

// Replica 1 leads, and has granted replica 2 a read lease.
class ReadLeaseGranted : public testing::Test {
 protected:
  explicit ReadLeaseGranted(kv::LocalReadMode mode = kv::LocalReadMode::kUnset) {
    RangeDescriptor descriptor = leader().descriptor();
    descriptor.goal.local_reads = mode;
    for (int n = 1; n <= group_.size(); ++n) RestartWithDescriptor(&group_.member(n), descriptor);
    group_.Advance(1'600);
    leader().raft().Campaign(group_.member(1).clock().MonotonicNs());
    group_.Pump();
    Elapse(20);
    EXPECT_TRUE(leader().ServesNow());
    EXPECT_TRUE(Grants(2));
  }

  void Elapse(int ticks) {
    for (int tick = 0; tick < ticks; ++tick) {
      group_.Advance(kTestTickMs);
      for (int n = 1; n <= group_.size(); ++n) group_.member(n).replica().Tick();
      group_.Pump();
    }
  }
  std::vector<ReadLeaseMessage>& SentBy(int n) { return group_.member(n).read_lease_messages; }
  bool Grants(uint32_t node) {
    SentBy(1).clear();
    leader().OnReadLease(kv::NodeId(node), {.kind = ReadLeaseMessage::Kind::kAsk});
    return !SentBy(1).empty() && SentBy(1).back().kind == ReadLeaseMessage::Kind::kGrant;
  }
  bool MayWrite() { return leader().read_leases().RecallFor({}); }
  // Answers the last recall.
  void Release(uint32_t node) {
    ASSERT_FALSE(SentBy(1).empty());
    ASSERT_EQ(SentBy(1).back().kind, ReadLeaseMessage::Kind::kRecall);
    leader().OnReadLease(kv::NodeId(node),
                         {.kind = ReadLeaseMessage::Kind::kRelease, .id = SentBy(1).back().id});
  }
  Replica& leader() { return group_.member(1).replica(); }
  void StepFromThird(raft::MessageType type, uint64_t term) {
    raft::Message message;
    message.type = type;
    message.from = raft::ReplicaId(3);
    message.to = raft::ReplicaId(1);
    message.term = term;
    message.index = leader().raft().last_index();
    message.log_term = term;
    leader().Step(std::move(message));
  }

  TestGroup group_{3};
};

TEST_F(ReadLeaseGranted, ADeposedLeaderElectsNobodyUntilTheGrantEnds) {
  const uint64_t term = leader().raft().term() + 1;
  StepFromThird(raft::MessageType::kAppendResp, term);
  ASSERT_EQ(leader().raft().role(), raft::Role::kFollower);
  StepFromThird(raft::MessageType::kVote, term);
  EXPECT_FALSE(leader().raft().hard_state().vote.valid());
  group_.Advance(raft::Config().lease_duration_ns / 1'000'000);
  StepFromThird(raft::MessageType::kVote, term);
  EXPECT_EQ(leader().raft().hard_state().vote, raft::ReplicaId(3));
}

TEST_F(ReadLeaseGranted, NoSuccessorIsToldToTakeOverWithoutARecall) {
  const uint64_t term = leader().raft().term();
  leader().raft().TransferLeadership(raft::ReplicaId(3), group_.member(1).clock().MonotonicNs());
  group_.Pump();
  EXPECT_EQ(group_.member(3).replica().raft().term(), term);
}

TEST_F(ReadLeaseGranted, AnIndexIsNotLentBetweenTwoAttemptsOfACommit) {
  TestMember& member = group_.member(1);
  const kv::Key written = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20'000), 1);
  const kv::Key other = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20'001), 1);
  kv::BatchRequest batch;
  batch.range = kTestRange;
  batch.txn.id = kv::TxnId{1, 1};
  batch.txn.read_ts = batch.txn.uncertainty_limit = member.hlc().Now();
  kv::CommitRequest commit;
  commit.writes.push_back({written + "row", "value"});
  commit.expires_at = batch.txn.read_ts.Plus(10'000'000);
  commit.exact = true;
  batch.requests.emplace_back(std::move(commit));
  bool is_pushed = false;
  leader().Execute(std::move(batch), [&is_pushed](const kv::BatchResponse& response) {
    is_pushed = !response.ok() && std::holds_alternative<kv::NoPlace>(response.refusal());
  });
  leader().OnReadLease(kv::NodeId(2), {.kind = ReadLeaseMessage::Kind::kRelease,
                                       .id = member.read_lease_messages.back().id,
                                       .until = member.hlc().Now().raw()});
  group_.Pump();
  ASSERT_TRUE(is_pushed);

  leader().OnReadLease(kv::NodeId(2),
                       {.kind = ReadLeaseMessage::Kind::kAsk, .indexes = {written, other}});
  EXPECT_EQ(member.read_lease_messages.back().indexes, std::vector<kv::Key>{other});
}

TEST_F(ReadLeaseGranted, ANodeWithoutAReplicaGetsNone) {
  EXPECT_FALSE(Grants(4));
}

TEST_F(ReadLeaseGranted, AGrantCountsAfterALaterAskButNotAfterARecall) {
  Replica& follower = group_.member(2).replica();
  const auto ask_twice = [&] {
    follower.read_leases().Ask({});
    leader().OnReadLease(kv::NodeId(2), SentBy(2).back());
    group_.Advance(1);
    follower.read_leases().Ask({});
    return SentBy(1).back();
  };
  const auto holds = [&] {
    return follower.read_leases().borrowed_until_ns() > group_.member(2).clock().MonotonicNs();
  };
  follower.OnReadLease(kv::NodeId(1), ask_twice());
  EXPECT_TRUE(holds());
  const ReadLeaseMessage overtaken = ask_twice();
  follower.OnReadLease(kv::NodeId(1), {.kind = ReadLeaseMessage::Kind::kRecall});
  follower.OnReadLease(kv::NodeId(1), overtaken);
  EXPECT_FALSE(holds());
}

class StandingLeaseGranted : public ReadLeaseGranted {
 protected:
  StandingLeaseGranted() : ReadLeaseGranted(kv::LocalReadMode::kFresh) {
    group_.member(1).round_trip_ns = kTestTickMs * 1'000'000;
  }
};

TEST_F(StandingLeaseGranted, ItReturnsThreeRoundTripsAfterEveryWrite) {
  for (int write = 0; write < 4; ++write) {
    ASSERT_FALSE(MayWrite());
    Release(2);
    ASSERT_TRUE(MayWrite());
    Elapse(2);
    EXPECT_FALSE(Grants(2));
    Elapse(1);
    ASSERT_TRUE(Grants(2));
  }
}

TEST_F(StandingLeaseGranted, AHolderThatHearsNothingDelaysOnlyOneWrite) {
  EXPECT_FALSE(MayWrite());
  Elapse(7);
  EXPECT_TRUE(MayWrite());
  Elapse(3);
  EXPECT_FALSE(Grants(2));
  EXPECT_TRUE(MayWrite());
  Elapse(3);
  EXPECT_FALSE(Grants(2));
  Release(2);
  EXPECT_TRUE(Grants(2));
}

TEST(ReadLeases, ASingleVoterWaitsAfterARestartForWhatItsNonVotersMayHold) {
  TestGroup group(1);
  TestMember& member = group.member(1);
  EXPECT_TRUE(member.replica().read_leases().RecallFor({}));
  RangeDescriptor descriptor = member.replica().descriptor();
  descriptor.replicas.push_back(
      {.node = kv::NodeId(2), .id = raft::ReplicaId(2), .learner = true, .non_voter = true});
  RestartWithDescriptor(&member, descriptor);
  EXPECT_FALSE(member.replica().read_leases().RecallFor({}));
  group.Advance(raft::Config().lease_duration_ns / 1'000'000);
  EXPECT_TRUE(member.replica().read_leases().RecallFor({}));
}

}  // namespace
}  // namespace steno::range
