// Commits whose quorum the gateway's replica completes (ADR 22). Node 1 leads, and node 2 is the
// gateway. Both followers' disks are held, so the leader's answer is all that there is.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "kv/api/local_reads.h"
#include "kv/store/store_group_test_util.h"

namespace steno::store {
namespace {

class EarlyAnswers : public testing::Test {
 protected:
  using Answer = std::shared_ptr<std::optional<kv::BatchResponse>>;

  void SetUp() override {
    ASSERT_TRUE(group_.WaitForVoters(3));
    ASSERT_TRUE(group_.Put("k", "old"));
    ASSERT_TRUE(group_.Status(1)->leader);
    group_.time().Run(10);
    before_ = group_.Now(1);
    for (const int n : {2, 3}) group_.HoldLog(n, true);
  }

  Answer Send(uint64_t txn, kv::Timestamp ts, kv::Request request) {
    const Answer answer = std::make_shared<Answer::element_type>();
    group_.store(1).Execute(
        {.range = kFirstRange,
         .txn = {.id = {9, txn}, .read_ts = ts, .uncertainty_limit = group_.Now(1)},
         .requests = {std::move(request)},
         .completes_quorum = kv::NodeId(2)},
        [answer](kv::BatchResponse response) { *answer = std::move(response); });
    group_.time().Run(10);
    return answer;
  }
  Answer Commit() {
    const kv::Timestamp now = group_.Now(1);
    return Send(1, now, kv::CommitRequest{{{"k", "new"}}, {}, now.Plus(20'000'000)});
  }
  void ReleaseGateway() {
    group_.HoldLog(2, false);
    group_.time().Run(100);
  }

  StoreGroup group_{{.nodes = 3}};
  kv::Timestamp before_;
};

TEST_F(EarlyAnswers, NeedBothDisks) {
  group_.HoldLog(1, true);
  const Answer answer = Commit();
  EXPECT_FALSE(answer->has_value());
  group_.HoldLog(1, false);
  group_.time().Run(30);
  ASSERT_TRUE(answer->has_value());
  const Promise<bool> committed;
  group_.store(2).AwaitEntry((*answer)->awaited.at(0), committed);
  group_.time().Run(10);
  EXPECT_FALSE(committed.is_set());
  ReleaseGateway();
  EXPECT_TRUE(committed.is_set());
  EXPECT_EQ(group_.Get("k"), "new");
}

TEST_F(EarlyAnswers, AreSeenByAReaderWithASlowClock) {
  ASSERT_TRUE(Commit()->has_value());
  std::string bytes;
  kv::LocalValue value{.bytes = &bytes};
  EXPECT_FALSE(group_.store(1).TryRead(
      {.range = kFirstRange, .key = "k", .txn = {9, 4}, .read_ts = before_}, &value));
  const auto reads = {Send(2, before_, kv::GetRequest{"k"}),
                      Send(3, before_, kv::ScanRequest{{"a", "z"}})};
  ReleaseGateway();
  for (const Answer& read : reads) {
    ASSERT_TRUE(read->has_value());
    ASSERT_FALSE((*read)->ok());
    EXPECT_TRUE(std::holds_alternative<kv::ReadUncertain>((*read)->refusal()));
  }
}

TEST_F(EarlyAnswers, LeaveNoLockForTheNextTransaction) {
  const kv::GetRequest lock{"k", kv::LockStrength::kExclusive, kv::WaitPolicy::kError};
  ASSERT_TRUE(Send(1, before_, lock)->has_value());
  ASSERT_TRUE(Commit()->has_value());
  const Answer next = Send(2, group_.Now(1), lock);
  ReleaseGateway();
  ASSERT_TRUE(next->has_value() && (*next)->ok());
  EXPECT_EQ(std::get<kv::GetReply>((*next)->replies()[0]).value, "new");
}

}  // namespace
}  // namespace steno::store
