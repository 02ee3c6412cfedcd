#include "kv/range/leases/read_leases.h"

#include <gtest/gtest.h>

#include <utility>

#include "kv/range/replica_group_test_util.h"

namespace steno::range {
namespace {

// Replica 1 leads, and has granted replica 2 a read lease.
class ReadLeaseGranted : public testing::Test {
 protected:
  ReadLeaseGranted() {
    group_.Advance(1'600);
    leader().raft().Campaign(group_.member(1).clock().MonotonicNs());
    group_.Pump();
    for (int tick = 0; tick < 20; ++tick) {
      group_.Advance(kTestTickMs);
      for (int n = 1; n <= group_.size(); ++n) group_.member(n).replica().Tick();
      group_.Pump();
    }
    EXPECT_TRUE(leader().ServesNow());
    leader().OnReadLease(kv::NodeId(2), {.kind = ReadLeaseMessage::Kind::kAsk});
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

}  // namespace
}  // namespace steno::range
