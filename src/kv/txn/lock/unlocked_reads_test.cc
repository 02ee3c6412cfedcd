// What a commit at the weaker levels validates where locks do not protect its reads.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "kv/api/keys.h"
#include "kv/txn/store_gateways_test_util.h"

namespace steno::txn {
namespace {

constexpr uint32_t kSource = 52;
constexpr uint32_t kTarget = 53;
constexpr int kLockedRows = 8;

kv::Span RowsOfTable(uint32_t table) {
  return kv::keys::IndexSpan(kv::keys::InDefaultTablespace(table), 1);
}

kv::Key RowOfTable(uint32_t table, int i) {
  return RowsOfTable(table).start + std::to_string(i);
}

Task<void> OverwriteRow(kv::Db* db, kv::Key key) {
  const std::unique_ptr<kv::Txn> other = db->Begin({});
  other->Put(std::move(key), "other");
  EXPECT_TRUE((co_await other->Commit()).has_value());
}

// Reads the source, locks and writes the target, and lets another transaction write one of them.
Task<void> CopyBesideWrite(kv::Db* db, kv::Isolation level, uint32_t written, bool* committed) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.isolation = level});
  EXPECT_TRUE((co_await txn->Scan(RowsOfTable(kSource), {})).has_value());
  for (int i = 0; i < kLockedRows; ++i) {
    const kv::GetOptions lock{.lock = kv::LockStrength::kExclusive, .newest = true};
    EXPECT_TRUE((co_await txn->Get(RowOfTable(kTarget, i), lock)).has_value());
    txn->Put(RowOfTable(kTarget, i), "copy");
  }
  co_await OverwriteRow(db, RowOfTable(written, kLockedRows - 1));
  *committed = (co_await txn->Commit()).has_value();
}

TEST(UnlockedReads, CountOnlyInTablesThatWereToBeLocked) {
  for (const auto level : {kv::Isolation::kReadCommitted, kv::Isolation::kRepeatableRead}) {
    for (const uint32_t written : {kSource, kTarget}) {
      StoreGateways cluster(RowsOfTable(kTarget).start);
      cluster.thresholds = {.locks = kLockedRows / 2};
      bool committed = false;
      cluster.Run(CopyBesideWrite(&cluster.db(11), level, written, &committed));
      EXPECT_EQ(committed, written == kSource) << "level " << static_cast<int>(level);
    }
  }
}

Task<void> ReadKeptTableTwice(kv::Db* db, uint32_t written, bool* committed) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.isolation = kv::Isolation::kReadCommitted});
  EXPECT_TRUE((co_await txn->CatchUp(RowsOfTable(kTarget))).has_value());
  EXPECT_TRUE((co_await txn->Scan(RowsOfTable(kTarget), {})).has_value());
  co_await OverwriteRow(db, RowOfTable(written, 0));
  txn->BeginView({}, {});
  EXPECT_TRUE((co_await txn->Scan(RowsOfTable(kTarget), {})).has_value());
  *committed = (co_await txn->Commit()).has_value();
}

TEST(UnlockedReads, FailAReaderWhoseTableLockAWriterHasMissed) {
  for (const uint32_t written : {kSource, kTarget}) {
    StoreGateways cluster(RowsOfTable(kTarget).start);
    bool committed = false;
    cluster.Run(ReadKeptTableTwice(&cluster.db(11), written, &committed));
    EXPECT_EQ(committed, written == kSource);
  }
}

}  // namespace
}  // namespace steno::txn
