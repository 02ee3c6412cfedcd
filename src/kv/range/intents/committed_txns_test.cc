#include "kv/range/intents/committed_txns.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/rng.h"
#include "kv/api/keys.h"
#include "kv/storage/rocks_engine.h"

namespace steno::range {
namespace {

using storage::Cf;

constexpr kv::RangeId kCommitsRange(3);

kv::TxnId Id(uint64_t n) {
  return {.high = n, .low = 1};
}

class CommittedTxnsTest : public ::testing::Test {
 protected:
  CommittedTxnsTest() {
    auto engine =
        storage::RocksEngine::Open({.dir = "/s", .memory_disk = &disk_, .cache_bytes = 1 << 20});
    EXPECT_TRUE(engine.ok()) << engine.status();
    engine_ = *std::move(engine);
  }

  void Commit(uint64_t txn, uint64_t expires_at) {
    storage::WriteBatch batch;
    batch.Put(Cf::kLocal, kv::keys::TxnRecord(kCommitsRange, Id(txn)),
              TxnRecord{kv::Timestamp(1), kv::Timestamp(expires_at)}.Encode());
    Apply(std::move(batch));
  }
  // What is known is what a restart would find.
  void Apply(storage::WriteBatch batch) {
    std::vector<CommittedTxns::Change> changes;
    CommittedTxns::AddChanges(batch, kCommitsRange, &changes);
    for (const CommittedTxns::Change& change : changes) committed_.Apply(change);
    ASSERT_TRUE(engine_->Write(std::move(batch)).ok());
    CommittedTxns loaded;
    loaded.Load(*engine_, kCommitsRange);
    ASSERT_EQ(Left(loaded), Left(committed_));
  }
  // Removes what has expired before 10.
  void Collect(size_t looks_max) {
    std::optional<kv::TxnId> from = kv::TxnId();
    while (from.has_value()) {
      storage::WriteBatch batch;
      from = committed_.Collect(*from, looks_max, kv::Timestamp(10), kCommitsRange, &batch);
      EXPECT_LE(batch.count(), looks_max);
      Apply(std::move(batch));
    }
  }
  static std::string Left(const CommittedTxns& committed) {
    std::vector<uint64_t> left;
    for (uint64_t n = 0; n < 100; ++n) {
      if (committed.Find(Id(n)) != nullptr) left.push_back(n);
    }
    EXPECT_EQ(left.size(), committed.size());
    return absl::StrJoin(left, " ");
  }

  storage::MemoryDisk disk_;
  std::unique_ptr<storage::RocksEngine> engine_;
  CommittedTxns committed_;
};

TEST_F(CommittedTxnsTest, RemovesWhatHasExpiredAndNothingElse) {
  Rng rng(7);
  for (int round = 0; round < 100; ++round) {
    std::set<uint64_t> alive;
    for (int64_t i = rng.Between(0, 40); i > 0; --i) {
      const auto n = static_cast<uint64_t>(rng.Between(0, 99));
      const auto expires_at = static_cast<uint64_t>(rng.Between(1, 12));
      Commit(n, expires_at);
    }
    for (uint64_t n = 0; n < 100; ++n) {
      const TxnRecord* const record = committed_.Find(Id(n));
      if (record != nullptr && record->expires_at >= kv::Timestamp(10)) alive.insert(n);
    }
    Collect(static_cast<size_t>(rng.Between(1, 20)));
    ASSERT_EQ(Left(committed_), absl::StrJoin(alive, " ")) << "round " << round;
  }
}

}  // namespace
}  // namespace steno::range
