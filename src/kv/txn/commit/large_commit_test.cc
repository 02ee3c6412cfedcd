// Transactions that write more than a gateway keeps in memory, over real stores.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "kv/api/sorted_rows.h"
#include "kv/txn/bulk/overflow_test_util.h"
#include "kv/txn/store_gateways_test_util.h"
#include "kv/txn/time_test_util.h"

namespace steno::txn {
namespace {

constexpr int kRows = 3'000;

kv::Key Row(int i) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1) + std::to_string(100'000 + i);
}

// The second half of the rows is in another range.
class LargeCommitTest : public testing::Test {
 protected:
  LargeCommitTest() : all_(Row(kRows / 2)) {
    all_.overflow = &space_;
    all_.thresholds.memory_bytes = 10'000;
  }
  MemoryOverflowSpace space_;
  StoreGateways all_;
};

Task<std::string> WriteAll(kv::Db* db, std::string value, int rows = kRows) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "large"});
  for (int i = 0; i < rows; ++i) {
    if (i % 1'000 == 0) {
      const auto got = co_await txn->Get(Row(i), {.lock = kv::LockStrength::kExclusive});
      if (!got.has_value()) co_return got.error().message;
    }
    txn->Put(Row(i), value + std::to_string(i));
  }
  const auto committed = co_await txn->Commit();
  co_return committed.has_value() ? "committed" : committed.error().message;
}

constexpr int kInserted = 8;

// Checks and inserts rows. A split drops the locks from row `taken` on, and another transaction
// inserts that row.
Task<void> InsertBesideInsert(kv::Db* db, kv::Isolation level, int taken, bool* committed) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "large", .isolation = level});
  std::vector<kv::Key> keys;
  keys.reserve(kInserted);
  for (int i = 0; i < kInserted; ++i) keys.push_back(Row(i));
  const kv::GetOptions insert = {.lock = kv::LockStrength::kExclusive, .newest = true};
  EXPECT_TRUE((co_await txn->MultiGet(keys, insert)).has_value());
  for (const kv::Key& key : keys) txn->Put(key, "large");

  EXPECT_TRUE((co_await db->SplitAt(Row(taken))).has_value());
  const std::unique_ptr<kv::Txn> other = db->Begin({.label = "other"});
  EXPECT_TRUE((co_await other->Get(Row(taken), insert)).has_value());
  other->Put(Row(taken), "other");
  EXPECT_TRUE((co_await other->Commit()).has_value());
  *committed = (co_await txn->Commit()).has_value();
}

TEST(LockLimit, ValidatesEveryKeyOfTheReadThatReachesIt) {
  for (const auto level : {kv::Isolation::kReadCommitted, kv::Isolation::kRepeatableRead}) {
    // Below the limit, in the batch that reaches it, in the next batch, and a row of nobody else.
    for (const int taken : {1, 4, 7, kInserted}) {
      StoreGateways all(Row(kRows));
      all.thresholds = {.batch_keys = 5, .locks = 3};
      bool committed = false;
      all.Run(InsertBesideInsert(&all.db(11), level, taken, &committed));
      EXPECT_EQ(committed, taken == kInserted)
          << "level " << static_cast<int>(level) << ", row " << taken;
    }
  }
}

// How many rows there are, and whether all say the same.
Task<std::string> ReadAll(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "reader"});
  kv::Span span = kv::keys::TableSpan(kv::keys::InDefaultTablespace(52));
  int rows = 0;
  std::string kinds;
  for (bool more = true; more;) {
    const auto page = co_await txn->Scan(span, {});
    if (!page.has_value()) co_return page.error().message;
    for (size_t i = 0; i < page->rows.rows.size(); ++i, ++rows) {
      const char kind = page->rows.value(i)[0];
      if (kinds.find(kind) == std::string::npos) kinds.push_back(kind);
    }
    more = page->resume.has_value();
    if (more) span.start = *page->resume;
  }
  co_return std::to_string(rows) + kinds;
}

Task<void> Keep(Task<std::string> task, std::string* result) {
  *result = co_await task;
}

TEST_F(LargeCommitTest, WritesInSeveralRangesAtOnce) {
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  EXPECT_EQ(result, "committed");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000a");
  EXPECT_EQ(space_.bytes, 0);
  all_.Run(Keep(WriteAll(&all_.db(12), "b"), &result));
  EXPECT_EQ(result, "committed");
  all_.Run(Keep(ReadAll(&all_.db(11)), &result));
  EXPECT_EQ(result, "3000b");
}

// Each commit chooses a time 50 ms ahead, and its writes take less than that.
TEST_F(LargeCommitTest, DoesNotMoveTimestampsAheadOfTheWallClock) {
  for (int i = 0; i < 30; ++i) {
    kv::Db& db = all_.db(i % 2 == 0 ? 11 : 12);
    std::string result;
    all_.Run(Keep(WriteAll(&db, "a", kRows / 3), &result));
    ASSERT_EQ(result, "committed");
    ASSERT_LE(db.Now().wall_us(), all_.time().clock().WallUs()) << "commit " << i;
  }
}

Task<void> ReadOften(kv::Db* db, const std::string* until, std::string* seen) {
  while (until->empty()) {
    const std::string now = co_await ReadAll(db);
    if (!seen->ends_with(now)) *seen += " " + now;
    co_await Sleep(kNsPerMs);
  }
}

// Others see all of it or nothing, however long it takes.
TEST_F(LargeCommitTest, IsSeenAsAWhole) {
  std::string result;
  std::string seen;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  result.clear();
  // Each request with writes takes more than anybody's patience with intents.
  all_.delay_ns = [](const kv::BatchRequest& request) {
    return std::holds_alternative<kv::BulkWriteRequest>(request.requests[0]) ? 2'500 * kNsPerMs : 0;
  };
  all_.Spawn(ReadOften(&all_.db(12), &result, &seen));
  all_.Run(Keep(WriteAll(&all_.db(11), "b"), &result));
  EXPECT_EQ(result, "committed");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000b");
  EXPECT_TRUE(seen == " 3000a" || seen == " 3000a 3000b") << seen;
}

// Writes two long rows, so that its intents span all between them. `parent` must stay present.
Task<std::string> WriteEnds(kv::Db* db, int first, int last, std::optional<int> parent) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "large"});
  if (parent.has_value()) {
    EXPECT_TRUE((co_await txn->Get(Row(*parent), {.only_presence = true})).has_value());
  }
  co_await Sleep(100 * kNsPerMs);
  for (const int row : {first, last}) txn->Put(Row(row), std::string(20'000, 'a'));
  const auto committed = co_await txn->Commit();
  co_return committed.has_value() ? "committed" : committed.error().message;
}

// The child's check waits for the wide commit in range 1, which waits for the child in range 2.
TEST_F(LargeCommitTest, DoesNotDeadlockWithTheChecksOfAnother) {
  std::string wide;
  std::string child;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &wide));
  all_.Run(Keep(ReadAll(&all_.db(12)), &wide));
  wide.clear();
  // The first attempt is late in range 2, and the second in range 1.
  all_.delay_ns = [first = 0, second = 0](const kv::BatchRequest& request) mutable -> int64_t {
    if (!std::holds_alternative<kv::StageSpansRequest>(request.requests[0])) return 0;
    const bool is_late = request.range == kv::RangeId(2) ? ++second == 1 : ++first == 2;
    return is_late ? 200 * kNsPerMs : 0;
  };
  all_.Spawn(Keep(WriteEnds(&all_.db(11), 0, kRows - 1, std::nullopt), &wide));
  all_.time().Run(20);
  all_.Spawn(Keep(WriteEnds(&all_.db(12), kRows - 20, kRows - 10, 5), &child));
  ASSERT_TRUE(all_.time().RunUntil(10'000, [&] { return !wide.empty() && !child.empty(); }));
  EXPECT_EQ(wide, "committed");
  EXPECT_EQ(child, "committed");
}

TEST_F(LargeCommitTest, BlocksNobodyAfterItHasExpired) {
  std::string result;
  std::string stuck;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  all_.delay_ns = [](const kv::BatchRequest& request) {
    const bool writes = std::holds_alternative<kv::BulkWriteRequest>(request.requests[0]);
    return writes ? 90'000 * kNsPerMs : 0;
  };
  all_.Spawn(Keep(WriteAll(&all_.db(11), "b"), &stuck));
  all_.time().Run(1'000);
  all_.Run(Keep(ReadAll(&all_.db(12)), &result), /*ms=*/70'000);
  EXPECT_EQ(result, "3000a");
  ASSERT_TRUE(all_.time().RunUntil(60'000, [&] { return !stuck.empty(); }));
  EXPECT_NE(stuck, "committed");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000a");
}

// Its gateway ends in the middle: whoever meets what it has left takes it away.
TEST_F(LargeCommitTest, LeavesNothingWhereItsGatewayEnds) {
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  // A part of its writes is there, and a part on its way.
  int chunks = 0;
  all_.delay_ns = [&chunks](const kv::BatchRequest& request) {
    const bool writes = std::holds_alternative<kv::BulkWriteRequest>(request.requests[0]);
    return writes && ++chunks == 2 ? 10'000 * kNsPerMs : 0;
  };
  std::string lost;
  all_.Spawn(Keep(WriteAll(&all_.db(11), "b"), &lost));
  ASSERT_TRUE(all_.time().RunUntil(10'000, [&chunks] { return chunks == 2; }));
  all_.time().Run(100);
  all_.Crash(11);
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000a");
  all_.Run(Keep(WriteAll(&all_.db(12), "c"), &result));
  EXPECT_EQ(result, "committed");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000c");
}

// Whoever meets it takes away all that it has written in a range, however much that is.
TEST_F(LargeCommitTest, IsSettledOnceARangeWhereItsGatewayEnds) {
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  int chunks = 0;
  all_.delay_ns = [&chunks](const kv::BatchRequest& request) {
    const bool writes = std::holds_alternative<kv::BulkWriteRequest>(request.requests[0]);
    return writes && ++chunks > 8 ? 10'000 * kNsPerMs : 0;
  };
  std::string lost;
  all_.Spawn(Keep(WriteAll(&all_.db(11), "b", 40'000), &lost));
  ASSERT_TRUE(all_.time().RunUntil(10'000, [&chunks] { return chunks > 8; }));
  all_.time().Run(100);
  all_.Crash(11);
  const int asked = all_.requests(0);
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000a");
  // Its gateway is asked each time before something is settled.
  EXPECT_LE(all_.requests(0) - asked, 4);
}

// The first range takes its span and the second refuses. A second attempt with point intents would
// lose the first key of that span.
TEST_F(LargeCommitTest, IsAbortedIfOneRangeRefusesItsSpan) {
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  all_.refuses_spans = kv::RangeId(2);
  all_.Run(Keep(WriteAll(&all_.db(11), "b"), &result));
  EXPECT_EQ(result, "a leaseholder refused a large commit: a node is of an earlier release");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000a");
  all_.refuses_spans = {};
  all_.Run(Keep(WriteAll(&all_.db(11), "c"), &result));
  EXPECT_EQ(result, "committed");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000c");
}

TEST_F(LargeCommitTest, LeavesFewIntentsWhereManyKeysAreInSeveralRanges) {
  all_.thresholds.memory_bytes = kTxnMemoryBytesMax;
  int staged = 0;
  all_.delay_ns = [&staged](const kv::BatchRequest& request) {
    staged += std::holds_alternative<kv::StageSpansRequest>(request.requests[0]);
    return 0;
  };
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  EXPECT_EQ(result, "committed");
  EXPECT_EQ(staged, 0);
  all_.Run(Keep(WriteAll(&all_.db(11), "b", 2 * kRows), &result));
  EXPECT_EQ(result, "committed");
  EXPECT_GT(staged, 0);
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "6000b");
}

// A client gives up while it waits for a commit that takes long: it ends, and leaves nothing.
TEST_F(LargeCommitTest, CanBeGivenUp) {
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  all_.delay_ns = [](const kv::BatchRequest& request) {
    return std::holds_alternative<kv::BulkWriteRequest>(request.requests[0]) ? 500 * kNsPerMs : 0;
  };
  const std::unique_ptr<kv::Txn> txn = all_.db(11).Begin({.label = "large"});
  for (int i = 0; i < 10 * kRows; ++i) txn->Put(Row(i), "b");
  const auto commit = [](kv::Txn* committed, std::string* told) -> Task<void> {
    const auto outcome = co_await committed->Commit();
    *told = outcome.has_value() ? "committed" : outcome.error().message;
  };
  const auto give_up = [](kv::Txn* given_up) -> Task<void> {
    co_await Sleep(200 * kNsPerMs);
    co_await given_up->Rollback();
  };
  all_.Spawn(give_up(txn.get()));
  result.clear();
  all_.Run(commit(txn.get(), &result));
  EXPECT_EQ(result, "interrupted");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "3000a");
}

// One that is over in a moment is not taken back by halves: what it tells is what became of it.
TEST_F(LargeCommitTest, ShortCommitsAreNotGivenUp) {
  const std::unique_ptr<kv::Txn> txn = all_.db(11).Begin({.label = "short"});
  txn->Put(Row(1), "a");
  all_.delay_ns = [](const kv::BatchRequest& request) {
    return std::holds_alternative<kv::CommitRequest>(request.requests[0]) ? 500 * kNsPerMs : 0;
  };
  const auto commit = [](kv::Txn* committed, std::string* told) -> Task<void> {
    const auto outcome = co_await committed->Commit();
    *told = outcome.has_value() ? "committed" : outcome.error().message;
  };
  const auto give_up = [](kv::Txn* given_up) -> Task<void> {
    co_await Sleep(200 * kNsPerMs);
    co_await given_up->Rollback();
  };
  std::string result;
  all_.Spawn(give_up(txn.get()));
  all_.Run(commit(txn.get(), &result));
  EXPECT_EQ(result, "committed");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "1a");
}

TEST_F(LargeCommitTest, FailsWhereTheDiskIsFull) {
  space_.bytes_max = 20'000;
  std::string result;
  all_.Run(Keep(WriteAll(&all_.db(11), "a"), &result));
  EXPECT_EQ(result, "no space is left");
  all_.Run(Keep(ReadAll(&all_.db(12)), &result));
  EXPECT_EQ(result, "0");
  EXPECT_EQ(space_.bytes, 0);
}

}  // namespace
}  // namespace steno::txn
