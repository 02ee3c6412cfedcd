// When commits over several ranges are settled, what that takes, and who waits for it.
#include "kv/txn/commit/settle_together.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/txn/store_gateways_test_util.h"
#include "kv/txn/time_test_util.h"

namespace steno::txn {
namespace {

Task<void> Write(kv::Db* db, std::vector<kv::Key> keys, std::string value) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "writer"});
  for (const kv::Key& key : keys) {
    const auto got = co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive});
    EXPECT_TRUE(got.has_value());
    txn->Put(key, value);
  }
  const auto committed = co_await txn->Commit();
  EXPECT_TRUE(committed.has_value());
}

Task<void> WriteBoth(kv::Db* db, std::string suffix) {
  return Write(db, {"a" + suffix, "z" + suffix}, "new");
}

Task<void> WriteMany(kv::Db* db, int txns) {
  for (int i = 0; i < txns; ++i) co_await WriteBoth(db, std::to_string(i));
}

// A transaction reads, stages and announces in each range. The rest is shared with others.
TEST(Settling, TakesFewRequestsForManyTransactions) {
  StoreGateways all("m");
  all.Run(WriteBoth(&all.db(11), ""));
  all.time().Run(1'000);
  const int before = all.requests(1) + all.requests(2);
  all.Run(WriteMany(&all.db(11), 100));
  all.time().Run(1'000);
  EXPECT_LE(all.requests(1) + all.requests(2) - before, 650);
}

Task<void> WriteInThreeRanges(kv::Db* db, int txns) {
  for (int i = 0; i < txns; ++i) {
    const std::string suffix = std::to_string(i);
    std::vector<kv::Key> keys = {"a" + suffix, "n" + suffix, "z" + suffix};
    co_await Write(db, std::move(keys), "new");
  }
}

Task<void> Split(kv::Db* db, kv::Key key) {
  const auto split = co_await db->SplitAt(std::move(key));
  EXPECT_TRUE(split.has_value());
}

TEST(Settling, TakesNoMoreWhereIntentsAreLeftInSeveralRanges) {
  StoreGateways all("m");
  all.Run(Split(&all.db(11), "t"));
  all.Run(WriteInThreeRanges(&all.db(11), 1));
  all.time().Run(1'000);
  const int before = all.requests(2) + all.requests(3);
  all.Run(WriteInThreeRanges(&all.db(11), 100));
  all.time().Run(1'000);
  EXPECT_GE(all.requests(2) + all.requests(3) - before, 600);
  EXPECT_LE(all.requests(2) + all.requests(3) - before, 650);
}

Task<void> Scan(kv::Db* db, std::string* seen) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "reader", .read_only = true});
  for (const kv::Key key : {"a", "z"}) {
    kv::Span span{key, key + "z"};
    const auto page = co_await txn->Scan(std::move(span), {});
    *seen += page.has_value() && page->rows.rows.size() == 1 ? page->rows.value(0) : "-";
  }
}

TEST(Settling, DoesNotDelayAScan) {
  StoreGateways all("m");
  all.Run(Write(&all.db(11), {"a", "z"}, "1"));
  std::string seen;
  all.Run(Scan(&all.db(12), &seen), SettleTogether::kTurnNs / 2 / kNsPerMs);
  EXPECT_EQ(seen, "11");
}

Task<void> ExportSpan(GatewayDb* db, kv::Span span, kv::Timestamp at) {
  const auto page = co_await db->Export(std::move(span), {}, at);
  EXPECT_TRUE(page.has_value());
}

// The first one's record is staged still, and one of its intents is gone.
TEST(Settling, RecoveryCommitsWhatOthersHaveWrittenOver) {
  StoreGateways all("m");
  all.tells_of_intents = true;
  all.Run(Write(&all.db(11), {"a", "z"}, "1"));
  all.delay_ns = [](const kv::BatchRequest& batch) {
    return std::holds_alternative<kv::RecordRequest>(batch.requests[0]) ? 500 * kNsPerMs : 0;
  };
  all.Run(Write(&all.db(12), {"z"}, "2"), /*ms=*/20);
  all.Crash(11);
  // Unlike a scan, it waits for the announced intent, and so starts recovery.
  all.Run(ExportSpan(&all.db(13), {"a", "b"}, all.db(13).Now()));
  std::string seen;
  all.Run(Scan(&all.db(13), &seen));
  EXPECT_EQ(seen, "12");
}

Task<void> ReadAfterWrite(StoreGateways* all, kv::LockStrength lock, int64_t* took_ms) {
  co_await WriteBoth(&all->db(11), "");
  const int64_t began_ns = all->time().clock().MonotonicNs();
  const std::unique_ptr<kv::Txn> txn = all->db(12).Begin({.label = "reader"});
  const auto got = co_await txn->Get("z", {.lock = lock});
  EXPECT_TRUE(got.has_value() && got->value == "new");
  *took_ms = (all->time().clock().MonotonicNs() - began_ns) / kNsPerMs;
  co_await txn->Rollback();
}

TEST(Settling, DelaysNoGet) {
  for (const auto lock : {kv::LockStrength::kNone, kv::LockStrength::kExclusive}) {
    int64_t took_ms = 0;
    StoreGateways all("m");
    all.Run(ReadAfterWrite(&all, lock, &took_ms));
    EXPECT_LE(took_ms, 15);
  }
}

class SettlingUnderLoad : public testing::Test {
 protected:
  static kv::Key Row(const std::string& name) {
    return kv::keys::kTablePrefix + std::string("\x90\x89") + name;
  }

  // Commits 100 times in one to two seconds, and returns the batches that the second range gets.
  int Batches(int64_t closed_lag_us, const kv::Key& first = Row("a")) {
    all_.closed_lag_us = closed_lag_us;
    all_.delay_ns = [this](const kv::BatchRequest& batch) {
      const bool settles = std::holds_alternative<kv::SettleRequest>(batch.requests[0]);
      if (settles && batch.range == kv::RangeId(2)) ++batches_;
      return 0;
    };
    for (int i = 0; i < 100; ++i) {
      all_.Run(Write(&all_.db(11), {first + std::to_string(i), Row("z") + std::to_string(i)}, "v"));
      all_.time().Run(8);
    }
    return batches_;
  }

  int batches_ = 0;
  StoreGateways all_{Row("m")};
};

TEST_F(SettlingUnderLoad, PausesBetweenBatches) {
  const int batches = Batches(1'000'000);
  EXPECT_GE(batches, 2);
  EXPECT_LE(batches, 5);
}

TEST_F(SettlingUnderLoad, KeepsAheadOfFollowerReads) {
  EXPECT_GE(Batches(100'000), 15);
}

TEST_F(SettlingUnderLoad, LimitsTheIntents) {
  all_.thresholds.unsettled_keys = 4;
  EXPECT_GE(Batches(1'000'000), 15);
}

TEST_F(SettlingUnderLoad, DoesNotPauseForTheCatalog) {
  EXPECT_GE(Batches(1'000'000, kv::Key(1, kv::keys::kCatalogPrefix)), 15);
}

TEST_F(SettlingUnderLoad, EndsItsPauseForABackup) {
  all_.tells_of_intents = true;
  all_.closed_lag_us = 1'000'000;
  for (int i = 0; i < 2; ++i) {
    all_.Run(Write(&all_.db(11), {Row("a"), Row("z")}, "v"));
    all_.time().Run(100);
  }
  all_.Run(ExportSpan(&all_.db(12), {Row("y"), Row("zz")}, all_.db(11).Now()), /*ms=*/50);
}

}  // namespace
}  // namespace steno::txn
