#include "kv/range/intents/deferred_writes.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/rng.h"
#include "kv/api/keys.h"
#include "kv/range/intents/staged.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"

namespace steno::range {
namespace {

using storage::Cf;
using storage::WriteBatch;

constexpr kv::RangeId kWritesRange(3);
constexpr kv::TxnId kTxn{.high = 1, .low = 2};

std::string IntentOf(const std::string& value) {
  return Intent{.txn = kTxn, .ts = kv::Timestamp(7), .owner = {}, .value = value}.Encode();
}

std::string VersionOf(const kv::Key& key) {
  return storage::EncodeMvccKey(key, kv::Timestamp(7));
}

WriteBatch RandomStagingCommand(Rng* rng) {
  WriteBatch command;
  for (int64_t ops = rng->Between(1, 8); ops > 0; --ops) {
    const kv::Key key(1, static_cast<char>('a' + rng->Between(0, 5)));
    const std::vector<std::pair<Cf, kv::Key>> places = {
        {Cf::kLocal, kv::keys::Intent(key)},
        {Cf::kLocal, kv::keys::Trace(key, kTxn)},
        {Cf::kLocal, kv::keys::StagedRecord(key, kTxn)},
        {Cf::kLocal, kv::keys::TxnRecord(kWritesRange, kTxn)},
        {Cf::kData, VersionOf(key)}};
    const auto& [cf, place] = places[rng->Below(places.size())];
    if (rng->Chance(1, 50)) {
      command.DeleteRange(Cf::kData, storage::MvccBound("a"), storage::MvccBound("d"));
    } else if (rng->Chance(1, 2)) {
      command.Put(cf, place, IntentOf(absl::StrCat(rng->Next())));
    } else {
      command.Delete(cf, place);
    }
  }
  return command;
}

// A replica, as far as it writes.
class DeferredWritesTest : public ::testing::Test {
 protected:
  static std::unique_ptr<storage::RocksEngine> Open(storage::MemoryDisk* disk) {
    auto engine =
        storage::RocksEngine::Open({.dir = "/s", .memory_disk = disk, .cache_bytes = 1 << 20});
    EXPECT_TRUE(engine.ok()) << engine.status();
    return *std::move(engine);
  }
  static std::string Dump(const storage::Engine& engine) {
    std::string text;
    for (const Cf cf : {Cf::kLocal, Cf::kData}) {
      const auto it = engine.NewIterator(cf, {});
      for (it->Seek(cf == Cf::kLocal ? "" : std::string(storage::kMvccSuffixBytes, '\0'));
           it->Valid(); it->Next()) {
        absl::StrAppend(&text, kv::Printable(it->key()), "=", kv::Printable(it->value()), "\n");
      }
    }
    return text;
  }

  static WriteBatch WithIndex(const WriteBatch& command, size_t index) {
    WriteBatch batch;
    batch.Put(Cf::kLocal, kv::keys::RangeApplied(kWritesRange), absl::StrCat(index));
    batch.Append(command);
    return batch;
  }
  // What the engine gets of it.
  WriteBatch Apply(const WriteBatch& command) {
    WriteBatch batch = WithIndex(command, ++applied_);
    deferred_->Defer(intents_, /*now_ns=*/0, &batch);
    EXPECT_TRUE(engine_->Write(batch).ok());
    command.ForEach([this](const WriteBatch::Op& op) {
      WriteBatch alone;
      alone.Add(op);
      std::vector<IntentTable::Change> changes;
      IntentTable::AddChanges(alone, &changes);
      for (const IntentTable::Change& change : changes) intents_.Apply(change, /*now_ns=*/0);
    });
    return batch;
  }
  void Restart(const std::vector<WriteBatch>& log) {
    deferred_ = std::make_unique<DeferredWrites>(kWritesRange);
    intents_.Load(*engine_, {"a", "z"}, /*now_ns=*/0);
    applied_ =
        std::stoul(engine_->Get(Cf::kLocal, kv::keys::RangeApplied(kWritesRange))->value_or("0"));
    while (applied_ < log.size()) Apply(log[applied_]);
  }

  storage::MemoryDisk disk_;
  std::unique_ptr<storage::RocksEngine> engine_ = Open(&disk_);
  std::unique_ptr<DeferredWrites> deferred_ = std::make_unique<DeferredWrites>(kWritesRange);
  IntentTable intents_;
  size_t applied_ = 0;
};

TEST_F(DeferredWritesTest, AnIntentThatCameAndWentIsNotWritten) {
  WriteBatch stage;
  stage.Put(Cf::kLocal, kv::keys::Intent("a"), IntentOf("1"));
  stage.Put(Cf::kLocal, kv::keys::StagedRecord("a", kTxn), "staged");
  EXPECT_TRUE(Apply(stage).empty());
  WriteBatch record;
  record.Put(Cf::kLocal, kv::keys::StagedRecord("a", kTxn), "committed");
  WriteBatch version;
  version.Put(Cf::kData, VersionOf("a"), "1");
  WriteBatch settle = record;
  settle.Delete(Cf::kLocal, kv::keys::Intent("a"));
  settle.Append(version);
  EXPECT_EQ(Apply(settle).data(), version.data());
  EXPECT_FALSE(deferred_->IsDue(DeferredWrites::kDeferNs - 1));
  EXPECT_TRUE(deferred_->IsDue(DeferredWrites::kDeferNs));
  record.Put(Cf::kLocal, kv::keys::RangeApplied(kWritesRange), "2");
  EXPECT_EQ(deferred_->Take().data(), record.data());
  EXPECT_TRUE(deferred_->empty());
}

TEST_F(DeferredWritesTest, NothingWaitsBehindAChangeOfTheRangeOrBeyondItsBounds) {
  WriteBatch descriptor;
  descriptor.Put(Cf::kLocal, kv::keys::RangeDescriptor(kWritesRange), "another");
  WriteBatch many;
  for (size_t i = 0; i < DeferredWrites::kKeysMax; ++i) {
    many.Put(Cf::kLocal, kv::keys::Intent(absl::StrCat("b", i)), IntentOf("1"));
  }
  WriteBatch large;
  large.Put(Cf::kLocal, kv::keys::Intent("c"),
            IntentOf(std::string(DeferredWrites::kBytesMax, 'x')));
  for (const WriteBatch& command : {descriptor, many, large}) {
    WriteBatch stage;
    stage.Put(Cf::kLocal, kv::keys::Intent("a"), IntentOf("1"));
    ASSERT_TRUE(Apply(stage).empty());
    EXPECT_EQ(Apply(command).count(), command.count() + 2) << "with the intent, and the index";
    EXPECT_TRUE(deferred_->empty());
  }
}

TEST_F(DeferredWritesTest, LeavesTheSameStateWhateverARestartLoses) {
  Rng rng(20);
  storage::MemoryDisk plain_disk;
  const std::unique_ptr<storage::RocksEngine> plain = Open(&plain_disk);
  std::vector<WriteBatch> log;
  while (log.size() < 2000) {
    log.push_back(RandomStagingCommand(&rng));
    ASSERT_TRUE(plain->Write(WithIndex(log.back(), log.size())).ok());
    Apply(log.back());
    if (rng.Chance(1, 15)) Restart(log);
    const kv::Key local = kv::keys::Intent("c");
    const auto* const found = deferred_->Find(local);
    ASSERT_EQ(found != nullptr ? *found : *engine_->Get(Cf::kLocal, local),
              *plain->Get(Cf::kLocal, local));
    if (!rng.Chance(1, 10)) continue;
    ASSERT_TRUE(engine_->Write(deferred_->Take()).ok());
    ASSERT_EQ(Dump(*engine_), Dump(*plain)) << "at " << log.size();
  }
}

}  // namespace
}  // namespace steno::range
