// Locks that are asked for beside what a transaction does, and what becomes of them where it fails.
#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <variant>

#include "kv/txn/store_gateways_test_util.h"
#include "kv/txn/time_test_util.h"

namespace steno::txn {
namespace {

constexpr kv::GetOptions kLocking = {.lock = kv::LockStrength::kExclusive,
                                     .wait = kv::WaitPolicy::kError};

Task<void> LockBeside(kv::Txn* txn) {
  co_await txn->LockBeside("beside", kv::LockStrength::kExclusive);
}

Task<void> FailWhileItLocks(StoreGateways* all) {
  const std::unique_ptr<kv::Txn> txn = all->db(11).Begin({.label = "fails"});
  const auto before = co_await txn->Get("a", kv::GetOptions());
  EXPECT_TRUE(before.has_value());
  all->Spawn(LockBeside(txn.get()));
  const std::unique_ptr<kv::Txn> other = all->db(12).Begin({.label = "other"});
  other->Put("a", "changed");
  const auto committed = co_await other->Commit();
  EXPECT_TRUE(committed.has_value());
  const auto after = co_await txn->Get("a", kLocking);
  EXPECT_FALSE(after.has_value()) << "what it has read was changed";
  co_await Sleep(500 * kNsPerMs);
  // Its client has yet to hear of it.
  const std::unique_ptr<kv::Txn> next = all->db(12).Begin({.label = "next"});
  const auto locked = co_await next->Get("beside", kLocking);
  EXPECT_TRUE(locked.has_value()) << locked.error().message;
  co_await next->Rollback();
  co_await txn->Rollback();
}

TEST(LockBeside, IsGivenBackWhereTheTransactionHasFailedMeanwhile) {
  StoreGateways all("m");
  all.delay_ns = [](const kv::BatchRequest& request) {
    const auto* const get = std::get_if<kv::GetRequest>(&request.requests[0]);
    const bool beside = request.txn.label == "fails" && get != nullptr && get->key == "beside";
    return beside ? 300 * kNsPerMs : 0;
  };
  all.Run(FailWhileItLocks(&all));
}

Task<void> UseOneTableAndLockAnother(kv::Db* db, kv::Key used, kv::Key locked, int* deadlocks) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({});
  co_await txn->LockBeside(std::move(used), kv::LockStrength::kTableAccessShare);
  co_await Sleep(100 * kNsPerMs);
  const auto got =
      co_await txn->Get(std::move(locked), {.lock = kv::LockStrength::kTableAccessExclusive});
  if (!got.has_value() && got.error().kind == kv::ErrorKind::kDeadlock) ++*deadlocks;
  co_await txn->Rollback();
  co_await Sleep(100 * kNsPerMs);
}

TEST(LockBeside, TakesPartInDeadlocksAcrossRanges) {
  StoreGateways all("m");
  int deadlocks = 0;
  all.Spawn(UseOneTableAndLockAnother(&all.db(11), "a", "z", &deadlocks));
  all.Run(UseOneTableAndLockAnother(&all.db(12), "z", "a", &deadlocks));
  EXPECT_EQ(deadlocks, 1);
}

}  // namespace
}  // namespace steno::txn
