#include <gtest/gtest.h>

#include <memory>
#include <variant>

#include "kv/api/limits.h"
#include "kv/txn/store_gateways_test_util.h"
#include "kv/txn/time_test_util.h"

namespace steno::txn {
namespace {

Task<void> KeepLockingInAnotherRange(StoreGateways* all) {
  constexpr int64_t kPauseMs = 200;
  const kv::GetOptions options{.lock = kv::LockStrength::kExclusive,
                               .wait = kv::WaitPolicy::kError};
  const std::unique_ptr<kv::Txn> busy = all->db(11).Begin({});
  for (int64_t ms = 0; ms < 2 * kTxnSilenceMsMax; ms += kPauseMs) {
    const auto locked = co_await busy->Get(ms == 0 ? "a" : "z", options);
    EXPECT_TRUE(locked.has_value());
    co_await Sleep(kPauseMs * kNsPerMs);
  }
  const std::unique_ptr<kv::Txn> other = all->db(12).Begin({});
  const auto taken = co_await other->Get("a", options);
  EXPECT_FALSE(taken.has_value());
  co_await other->Rollback();
  co_await busy->Rollback();
}

TEST(Heartbeater, KeepsLocksWhileTheTransactionIsBusyInAnotherRange) {
  StoreGateways all("m");
  all.Run(KeepLockingInAnotherRange(&all));
}

constexpr kv::GetOptions kLock{.lock = kv::LockStrength::kExclusive};

Task<void> IdleWithLocksInBothRanges(StoreGateways* all) {
  const std::unique_ptr<kv::Txn> idle = all->db(11).Begin({});
  EXPECT_TRUE((co_await idle->Get("a", kLock)).has_value());
  EXPECT_TRUE((co_await idle->Get("z", kLock)).has_value());
  co_await Sleep(2 * kTxnSilenceMsMax * kNsPerMs);
  const std::unique_ptr<kv::Txn> other = all->db(12).Begin({});
  const kv::GetOptions at_once{.lock = kv::LockStrength::kExclusive,
                               .wait = kv::WaitPolicy::kError};
  EXPECT_FALSE((co_await other->Get("a", at_once)).has_value());
  co_await other->Rollback();
  co_await idle->Rollback();
}

TEST(Heartbeater, KeepsLocksWhileAnotherRangeDoesNotAnswer) {
  StoreGateways all("m");
  all.delay_ns = [](const kv::BatchRequest& request) {
    const bool is_stuck = request.range == kv::RangeId(2) &&
                          std::holds_alternative<kv::HeartbeatRequest>(request.requests[0]);
    return is_stuck ? 3 * kTxnSilenceMsMax * kNsPerMs : 0;
  };
  all.Run(IdleWithLocksInBothRanges(&all));
}

Task<void> LockAndRollBack(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({});
  EXPECT_TRUE((co_await txn->Get("a", kLock)).has_value());
  co_await txn->Rollback();
}

// Each waiter meets the new version, so the range sequences its request a second time.
Task<void> CommitAheadOfCrashedWaiters(StoreGateways* all) {
  const std::unique_ptr<kv::Txn> holder = all->db(11).Begin({});
  EXPECT_TRUE((co_await holder->Get("a", kLock)).has_value());
  for (int i = 0; i < 5; ++i) all->Spawn(LockAndRollBack(&all->db(12)));
  co_await Sleep(100 * kNsPerMs);
  all->Crash(12);
  // This moves the commit above the waiters' timestamps.
  const std::unique_ptr<kv::Txn> reader = all->db(11).Begin({});
  EXPECT_TRUE((co_await reader->Get("a", {})).has_value());
  holder->Put("a", "new");
  EXPECT_TRUE((co_await holder->Commit()).has_value());
  co_await LockAndRollBack(&all->db(11));
}

TEST(Heartbeater, WaitersOfACrashedGatewayEndWithinOneTimeout) {
  StoreGateways all("m");
  all.Run(CommitAheadOfCrashedWaiters(&all), kTxnSilenceMsMax + 2'000);
}

}  // namespace
}  // namespace steno::txn
