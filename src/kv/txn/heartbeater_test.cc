#include <gtest/gtest.h>

#include <memory>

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

}  // namespace
}  // namespace steno::txn
