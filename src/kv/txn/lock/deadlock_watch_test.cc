#include "kv/txn/lock/deadlock_watch.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "kv/txn/store_gateways_test_util.h"
#include "kv/txn/time_test_util.h"

namespace steno::txn {
namespace {

kv::LockWait Wait(uint64_t waiter, uint64_t blocker) {
  return {.waiter = {waiter, 1}, .blocker = {blocker, 1}, .key = "k"};
}

std::string Path(uint64_t txn, const std::vector<kv::LockWait>& waits) {
  std::string path;
  for (const kv::LockWait& wait : CircleThrough({txn, 1}, waits)) {
    path += std::to_string(wait.waiter.high) + ">" + std::to_string(wait.blocker.high) + " ";
  }
  return path;
}

TEST(DeadlockWatch, FindsTheCircleThatATransactionIsPartOf) {
  const std::vector<kv::LockWait> waits = {Wait(1, 2), Wait(2, 3), Wait(2, 4), Wait(4, 5),
                                           Wait(5, 2), Wait(3, 1), Wait(6, 1)};
  EXPECT_EQ(Path(1, waits), "1>2 2>3 3>1 ");
  EXPECT_EQ(Path(5, waits), "5>2 2>4 4>5 ");
  EXPECT_EQ(Path(6, waits), "");
  EXPECT_EQ(Path(7, waits), "");
}

std::string DescribeRefusal(const kv::Error& error) {
  return (error.kind == kv::ErrorKind::kDeadlock ? "deadlock: " : "failed: ") + error.message;
}

// One after the other.
Task<void> LockBoth(kv::Db* db, std::string label, std::vector<kv::Key> keys, std::string* result,
                    int64_t pause_ms = 50) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = std::move(label)});
  std::string out = "locked";
  for (const kv::Key& key : keys) {
    const auto got = co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive});
    if (!got.has_value()) {
      out = DescribeRefusal(got.error());
      break;
    }
    co_await Sleep(pause_ms * kNsPerMs);
  }
  co_await txn->Rollback();
  *result = out;
}

Task<void> LockAtOnce(kv::Db* db, std::vector<kv::Key> keys, std::string* result) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "at once"});
  const auto got = co_await txn->MultiGet(std::move(keys), {.lock = kv::LockStrength::kExclusive});
  const std::string out = got.has_value() ? "locked" : DescribeRefusal(got.error());
  co_await txn->Rollback();
  *result = out;
}

TEST(DeadlockWatch, EndsOneTransactionOfACircleOverRangesAndGateways) {
  StoreGateways gateways("m");
  std::string a;
  std::string b;
  gateways.Spawn(LockBoth(&gateways.db(11), "A", {"a", "z"}, &a));
  gateways.Spawn(LockBoth(&gateways.db(12), "B", {"z", "a"}, &b));
  ASSERT_TRUE(gateways.time().RunUntil(1'000, [&] { return !a.empty() && !b.empty(); })) << a << b;
  if (a != "locked") std::swap(a, b);
  EXPECT_EQ(a, "locked");
  EXPECT_TRUE(b.starts_with("deadlock: ")) << b;
  EXPECT_NE(b.find("A waits for an exclusive lock on /z; blocked by B."), std::string::npos) << b;
  EXPECT_NE(b.find("B waits for an exclusive lock on /a; blocked by A."), std::string::npos) << b;
}

// B holds nothing when it asks for both, so its own gateway has no reason to look for it.
TEST(DeadlockWatch, EndsATransactionThatTakesAllItsLocksAtOnce) {
  StoreGateways gateways("m");
  std::string a;
  std::string b;
  gateways.Spawn(LockBoth(&gateways.db(11), "A", {"z", "a"}, &a));
  gateways.Spawn(LockAtOnce(&gateways.db(12), {"a", "z"}, &b));
  ASSERT_TRUE(gateways.time().RunUntil(1'000, [&] { return !a.empty() && !b.empty(); })) << a << b;
  EXPECT_NE(a == "locked", b == "locked") << a << " " << b;
}

Task<void> ShareThenLock(kv::Db* db, int* done) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "sharer"});
  EXPECT_TRUE((co_await txn->Get("a", {.lock = kv::LockStrength::kShared})).has_value());
  co_await Sleep(200 * kNsPerMs);
  EXPECT_TRUE((co_await txn->Get("z", {.lock = kv::LockStrength::kShared})).has_value());
  co_await txn->Rollback();
  ++*done;
}

TEST(DeadlockWatch, EndsATransactionThatWaitsForManyHolders) {
  constexpr int kHolders = 120;
  StoreGateways gateways("m");
  int done = 0;
  for (int i = 0; i < kHolders; ++i) gateways.Spawn(ShareThenLock(&gateways.db(11), &done));
  gateways.time().Run(100);
  std::string last;
  gateways.Spawn(LockBoth(&gateways.db(12), "B", {"z", "a"}, &last));
  ASSERT_TRUE(gateways.time().RunUntil(1'000, [&] { return done == kHolders; }));
  EXPECT_TRUE(last.starts_with("deadlock: ")) << last;
}

// Who queues for a row without holding another costs no search.
TEST(DeadlockWatch, LeavesAloneWhoWaitsWithoutACircle) {
  StoreGateways gateways("m");
  std::string a;
  std::string b;
  std::string c;
  gateways.Spawn(LockBoth(&gateways.db(11), "A", {"a", "y"}, &a, 2'000));
  gateways.Spawn(LockBoth(&gateways.db(12), "B", {"z", "a"}, &b));
  gateways.Spawn(LockAtOnce(&gateways.db(12), {"a"}, &c));
  gateways.time().Run(1'000);
  EXPECT_EQ(a + b + c, "");
  EXPECT_GT(gateways.requests(0), 0);
  gateways.time().Run(5'000);
  EXPECT_EQ(a + " " + b + " " + c, "locked locked locked");
}

}  // namespace
}  // namespace steno::txn
