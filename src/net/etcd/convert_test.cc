// What clients of etcd rely on to the letter.
#include "net/etcd/convert.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace steno::etcd {
namespace {

using coord::Problem;

TEST(Convert, ErrorsHaveTheTextsThatClientsKnow) {
  const std::pair<Problem, const char*> texts[] = {
      {Problem::kNoKey, "key is not provided"},
      {Problem::kTooManyOps, "too many operations in txn request"},
      {Problem::kKeyTwice, "duplicate key given in txn request"},
      {Problem::kTooLarge, "request is too large"},
      {Problem::kCompacted, "mvcc: required revision has been compacted"},
      {Problem::kFutureRevision, "mvcc: required revision is a future revision"},
      {Problem::kNoSuchLease, "requested lease not found"},
      {Problem::kLeaseExists, "lease already exists"},
      {Problem::kUnavailable, "no leader"},
      {Problem::kUnknown, "request timed out"},
      {Problem::kNoSpace, "mvcc: database space exceeded"},
  };
  for (const auto& [problem, text] : texts) {
    EXPECT_EQ(ToStatus({problem, ""}).message(), std::string("etcdserver: ") + text);
  }
}

TEST(Convert, TransactionsThereAndBack) {
  pb::KeysRequest request;
  pb::Condition* const condition = request.add_conditions();
  condition->set_key("a");
  condition->set_target(pb::Condition::MOD);
  condition->set_result(pb::Condition::LESS);
  condition->set_modified(7);
  request.add_success()->mutable_write()->set_key("a");
  request.add_failure()->mutable_keys()->add_success()->mutable_erase()->set_key("b");
  const coord::TxnOp txn = FromProto(request);
  EXPECT_EQ(txn.compares[0].field, coord::Field::kMod);
  EXPECT_EQ(txn.compares[0].result, coord::Compare::Result::kLess);
  EXPECT_EQ(txn.compares[0].number, 7);
  EXPECT_EQ(std::get<coord::PutOp>(txn.success[0]).key, "a");
  const auto& inner = std::get<std::shared_ptr<const coord::TxnOp>>(txn.failure[0]);
  EXPECT_EQ(std::get<coord::DeleteOp>(inner->success[0]).range.key, "b");

  coord::TxnAnswer answer{.succeeded = true, .answers = {}, .revision = 9};
  answer.answers.emplace_back(coord::DeleteAnswer{.deleted = 2, .previous = {}});
  pb::KeysAnswer out;
  ToProto(answer, &out);
  EXPECT_TRUE(out.succeeded());
  EXPECT_EQ(out.answers(0).erase().deleted(), 2);
  EXPECT_EQ(out.answers(0).erase().header().revision(), 9);
}

}  // namespace
}  // namespace steno::etcd
