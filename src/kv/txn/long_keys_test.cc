// What transactions keep and send of long keys.
#include "kv/txn/long_keys.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/txn/bulk/overflow_test_util.h"
#include "kv/txn/commit/anchor_choice.h"
#include "kv/txn/read/read_view.h"
#include "kv/txn/store_gateways_test_util.h"

namespace steno::txn {
namespace {

kv::Key PaddedKey(uint64_t table, int number, size_t padding) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 1) +
         std::to_string(1000 + number) + std::string(padding, 'x');
}

TEST(LongKeys, AViewKeepsFewOfThemAndCoversAll) {
  constexpr size_t kPadding = 100'000;
  constexpr int kKeys = 300;
  kv::ReadId last = 0;
  ReadView view(kv::Timestamp(1), 0, kTxnReadSpansMax, &last);
  view.AddKey(PaddedKey(52, 0, kPadding), kv::kAllColumns);
  EXPECT_FALSE(view.AllReads().Contains(PaddedKey(52, 0, kPadding + 1))) << "the first stay exact";
  view.recent.AddKeys(kv::kAllColumns);
  for (int i = 0; i < kKeys; i += 3) view.recent.AddKey(PaddedKey(52, i, kPadding));
  for (int i = 1; i < kKeys; i += 3) view.AddKey(PaddedKey(52, i, kPadding), kv::kPresence);
  for (int i = 2; i < kKeys; i += 3) {
    view.recent.AddNextSpan({PaddedKey(52, i, kPadding), PaddedKey(52, i, kPadding + 1)}, false);
  }
  const kv::RefreshRequest reads = view.ToRefresh();
  size_t bytes = 0;
  for (const kv::Span& span : reads.spans) bytes += span.start.size() + span.end.size();
  for (const kv::ColumnRead& read : reads.column_reads) bytes += read.key.size();
  EXPECT_LT(bytes, size_t{3} << 20);
  const SpanSet all = view.AllReads();
  for (int i = 0; i < kKeys; ++i) ASSERT_TRUE(all.Contains(PaddedKey(52, i, kPadding))) << i;
  EXPECT_FALSE(all.Contains(PaddedKey(52, kKeys, kPadding)));
}

TEST(LongKeys, AFileIsNotReadBesideItsKeysWhereItsSpansAreWider) {
  MemoryOverflowSpace space;
  WriteBuffer buffer({.space = &space, .memory_bytes_max = 1});
  const kv::Key key = PaddedKey(52, 1, 5000);
  buffer.Write(key, "v");
  ASSERT_NE(buffer.Find(key), nullptr);
  EXPECT_EQ(buffer.Find(key + 'x'), nullptr);
  const std::unique_ptr<Overflow> file = buffer.TakeOverflow();
  const kv::Span around = file->Spans().at(0);
  EXPECT_EQ(LongBytesOf(around), size_t{0});
  for (const bool reverse : {false, true}) {
    const auto has_write = [&](const kv::Span& span) {
      kv::Write write;
      return *Overflow::Reader(file.get(), span, reverse).Next(&write);
    };
    EXPECT_TRUE(has_write(around));
    EXPECT_FALSE(has_write({around.start, key}));
    EXPECT_FALSE(has_write({around.start, key.substr(0, 4000)}));
    EXPECT_FALSE(has_write({key + 'x', around.end}));
  }
}

TEST(LongKeys, AnAnchorKeepsTheHighestFactor) {
  TxnContext context;
  context.factor_of = [](kv::KeyView key) { return kv::keys::TableIdOf(key) == 52 ? 5U : 3U; };
  const std::vector<kv::Key> keys = {PaddedKey(52, 1, 3000), PaddedKey(52, 2, 2000),
                                     PaddedKey(53, 1, 0)};
  AnchorChoice anchor(&context);
  for (const kv::Key& key : keys) anchor.Offer(key);
  EXPECT_EQ(anchor.key(), keys[1]);
  EXPECT_TRUE(anchor.mixes_factors());
}

Task<void> PutAndReadBack(kv::Db* db, std::vector<kv::Key> keys) {
  const std::unique_ptr<kv::Txn> writer = db->Begin({.label = "writer"});
  for (const kv::Key& key : keys) writer->Put(key, "v");
  EXPECT_TRUE((co_await writer->Commit()).has_value());
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "reader"});
  for (const kv::Key& key : keys) {
    const auto got = co_await reader->Get(key, {});
    EXPECT_TRUE(got.has_value() && got->value == "v");
  }
}

TEST(LongKeys, IntentsDoNotRepeatThem) {
  for (const bool is_large : {false, true}) {
    MemoryOverflowSpace space;
    StoreGateways all(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(53), 1));
    all.overflow = &space;
    if (is_large) all.thresholds.memory_bytes = 1000;
    int staged = 0;
    size_t long_bytes = 0;
    all.delay_ns = [&](const kv::BatchRequest& batch) {
      if (const auto* stage = std::get_if<kv::StageRequest>(&batch.requests[0])) {
        ++staged;
        long_bytes += LongBytesOf(stage->owner.anchor);
      } else if (const auto* spans = std::get_if<kv::StageSpansRequest>(&batch.requests[0])) {
        for (const kv::Span& span : spans->spans) long_bytes += LongBytesOf(span);
      }
      return 0;
    };
    all.Run(PutAndReadBack(
        &all.db(11), {PaddedKey(52, 1, 50'000), PaddedKey(53, 1, 0), PaddedKey(53, 2, 50'000)}));
    EXPECT_GT(staged, 0);
    EXPECT_EQ(long_bytes, size_t{0});
  }
}

Task<void> LockUntilRefused(kv::Db* db, MemoryPool* pool) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "locker", .memory = pool});
  const kv::GetOptions lock = {.lock = kv::LockStrength::kExclusive};
  for (int again = 0; again < 20; ++again) {
    EXPECT_TRUE((co_await txn->Get(PaddedKey(52, 0, 100'000), lock)).has_value());
  }
  const kv::LockMarkPtr mark = txn->MarkLocks();
  kv::KvResult<kv::GetResult> got = kv::GetResult();
  for (int i = 1; i < 20 && got.has_value(); ++i) {
    got = co_await txn->Get(PaddedKey(52, i, 100'000), lock);
  }
  EXPECT_TRUE(!got.has_value() && got.error().kind == kv::ErrorKind::kOutOfMemory);
  txn->ReleaseLocksSince(*mark, [](kv::KeyView) { return kv::LockSet(); });
  EXPECT_TRUE((co_await txn->Get(PaddedKey(52, 1, 100'000), lock)).has_value());
  txn->Put(PaddedKey(52, 1, 1 << 20), "v");
  const auto committed = co_await txn->Commit();
  EXPECT_TRUE(!committed.has_value() && committed.error().kind == kv::ErrorKind::kOutOfMemory);
}

TEST(LongKeys, LocksAndCommitsAreCharged) {
  MemoryPool pool(2 << 20);
  StoreGateways all(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(53), 1));
  all.Run(LockUntilRefused(&all.db(11), &pool));
  EXPECT_EQ(pool.used_bytes(), 0);
}

}  // namespace
}  // namespace steno::txn
