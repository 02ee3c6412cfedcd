#include "kv/store/raft/raft_outbox.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"

namespace steno::store {
namespace {

constexpr kv::NodeId kLeader(1);

raft::Message Acknowledges(uint64_t index, uint64_t term = 3) {
  raft::Message message;
  message.type = raft::MessageType::kAppendResp;
  message.from = raft::ReplicaId(2);
  message.to = raft::ReplicaId(1);
  message.term = term;
  message.index = index;
  message.sent_at_ns = static_cast<int64_t>(100 + index);
  return message;
}

// "r1:5 r1:6!": range and index, ! for a refusal.
std::string Waiting(const RaftOutbox& outbox) {
  std::string out;
  for (const RaftMessage& m : outbox.messages().at(kLeader)) {
    absl::StrAppend(&out, out.empty() ? "" : " ", "r", m.range.value(), ":", m.message.index,
                    m.message.reject ? "!" : "");
  }
  return out;
}

TEST(RaftOutbox, SendsOneAcknowledgementOfALogWrite) {
  RaftOutbox outbox;
  for (uint64_t index = 5; index <= 9; ++index) {
    outbox.Add(kLeader, kv::RangeId(1), Acknowledges(index));
  }
  EXPECT_EQ(Waiting(outbox), "r1:9");
}

TEST(RaftOutbox, KeepsWhatTheLastAcknowledgementDoesNotSay) {
  RaftOutbox outbox;
  outbox.Add(kLeader, kv::RangeId(1), Acknowledges(5));
  outbox.Add(kLeader, kv::RangeId(2), Acknowledges(6));
  raft::Message refusal = Acknowledges(7);
  refusal.reject = true;
  outbox.Add(kLeader, kv::RangeId(2), refusal);
  outbox.Add(kLeader, kv::RangeId(2), Acknowledges(8));
  outbox.Add(kLeader, kv::RangeId(2), Acknowledges(9, /*term=*/4));
  outbox.Add(kLeader, kv::RangeId(2), Acknowledges(8, /*term=*/4));
  EXPECT_EQ(Waiting(outbox), "r1:5 r2:6 r2:7! r2:8 r2:9 r2:8");
}

TEST(RaftOutbox, EchoesTheLastTimeOfSending) {
  RaftOutbox outbox;
  raft::Message first = Acknowledges(5);
  first.sent_at_ns = 900;
  outbox.Add(kLeader, kv::RangeId(1), first);
  outbox.Add(kLeader, kv::RangeId(1), Acknowledges(6));
  EXPECT_EQ(outbox.messages().at(kLeader).at(0).message.sent_at_ns, 900);
}

}  // namespace
}  // namespace steno::store
