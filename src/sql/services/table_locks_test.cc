#include "sql/services/table_locks.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

namespace steno::sql {
namespace {

constexpr DescriptorId kTable = kFirstUserId;

// Has a clock, and nothing else.
class ClockDb final : public kv::Db {
 public:
  std::unique_ptr<kv::Txn> Begin(kv::TxnOptions /*options*/) override { return nullptr; }
  Task<kv::KvResult<int64_t>> AllocateIds(std::string /*counter*/, int64_t /*count*/) override {
    co_return int64_t{0};
  }
  Task<kv::KvResult<std::vector<kv::RangeInfo>>> Ranges(kv::Span /*span*/) override {
    co_return std::vector<kv::RangeInfo>();
  }
  Task<kv::KvResult<bool>> SplitAt(kv::Key /*key*/) override { co_return false; }
  void RaiseCommitFloor(kv::Timestamp /*ts*/) override {}
  kv::Timestamp Now() override { return kv::Timestamp::FromWall(1'000'000); }
  kv::Timestamp RetentionHorizon(int64_t /*age_us*/) override { return {}; }
};

class TableLocksTest : public testing::Test {
 protected:
  void Hear(int64_t number, std::vector<TableClaim> claims) {
    TaskScope scope;
    scope.Start(nullptr, locks_.Hear({.node = 2, .number = number, .claims = std::move(claims)}));
  }

  const TableClaim claim_ = {.process = 7, .table = kTable, .mode = kv::LockStrength::kTableShare};
  ClockDb db_;
  TableLocks locks_{1, &db_, nullptr, nullptr, [](NodeClaims) -> Task<void> { co_return; }};
};

TEST_F(TableLocksTest, WhatWasToldLaterHolds) {
  Hear(10, {claim_});
  EXPECT_EQ(locks_.ClaimsOfOthers(1), std::vector{claim_});
  Hear(12, {});
  Hear(11, {claim_});
  EXPECT_FALSE(locks_.any()) << "the claim has ended";
  Hear(13, {claim_});
  EXPECT_TRUE(locks_.any());
}

TEST_F(TableLocksTest, NodesOfAnEarlierReleaseHaveNoNumbers) {
  Hear(0, {claim_});
  EXPECT_TRUE(locks_.any());
  Hear(0, {});
  EXPECT_FALSE(locks_.any());
}

}  // namespace
}  // namespace steno::sql
