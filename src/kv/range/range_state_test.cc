// Random commands, splits and snapshots: a RangeState must always agree with its engine.
#include "kv/range/range_state.h"

#include <gtest/gtest.h>

#include <string>
#include <variant>

#include "base/rng.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/intents/staged.h"
#include "kv/range/range_state_test_util.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"

namespace steno::range {
namespace {

class RandomRange {
 public:
  RandomRange(storage::Engine* engine, uint64_t seed)
      : engine_(engine), range_(engine), rng_(seed) {}

  void Step() {
    now_ = now_.Plus(10);
    if (keys_ > 10 && rng_.Chance(1, 40)) return Split();
    if (rng_.Chance(1, 40)) return InstallSnapshot();
    const std::string payload = EncodeCommand(RandomWrites());
    if (rng_.Chance(1, 3)) {
      range_.ApplyInBackground(payload);
    } else {
      range_.Apply(payload);
    }
    ExpectCacheAgrees();
    // Not after every command, so that deferred writes pile up.
    if (rng_.Chance(1, 5)) range_.ExpectSameAfterRestart();
  }

 private:
  static kv::Key Key(uint64_t number) { return absl::StrCat("k", 100 + number); }
  RangeState& state() { return range_.state(); }

  storage::WriteBatch RandomWrites() {
    constexpr storage::Cf kLocal = storage::Cf::kLocal;
    const kv::RangeId range = state().range();
    const kv::Key key = Key(rng_.Below(keys_));
    const kv::TxnId txn{.high = 1 + rng_.Below(8), .low = 1};
    storage::WriteBatch batch;
    switch (rng_.Below(12)) {
      case 0:
        // It may be lower than the current one, and must then be ignored.
        return RaiseGcThreshold(range, now_.Plus(-static_cast<int64_t>(rng_.Below(500))));
      case 1: {
        const ClearedSpan cleared{.end = key + "z", .at = now_};
        batch.DeleteRange(storage::Cf::kData, storage::MvccBound(key),
                          storage::MvccBound(cleared.end));
        batch.Put(kLocal, kv::keys::ClearedSpan(range, key), cleared.Encode());
        break;
      }
      case 2:
      case 3: {
        const Intent intent{.txn = txn, .ts = now_, .owner = {key, now_, now_}, .value = "staged"};
        batch.Put(kLocal, kv::keys::Intent(key), intent.Encode());
        break;
      }
      case 4:
        batch.Delete(kLocal, kv::keys::Intent(key));
        break;
      case 5:
        batch.Delete(kLocal, kv::keys::TxnRecord(range, txn));
        break;
      case 6:
        mvcc::Delete(&batch, key, now_);
        break;
      default:
        // A large command invalidates the cache instead of updating it.
        mvcc::Put(&batch, key, now_, std::string(rng_.Chance(1, 50) ? 600 << 10 : 3, 'v'));
        batch.Put(kLocal, kv::keys::TxnRecord(range, txn), TxnRecord{now_, now_}.Encode());
    }
    return batch;
  }

  void Split() {
    keys_ -= 5;
    SplitCommand split{.left = state().descriptor(), .right = state().descriptor()};
    split.left.span.end = split.right.span.start = Key(keys_);
    split.right.id = kv::RangeId(++split.left.generation + 1);
    const auto command = range_.ApplyInBackground(split.Encode());
    command->inherited->intents = state().SplitOff(split);
    range_.ExpectSameAfterRestart();

    RangeState inherited(split.right.id);
    RangeState loaded(split.right.id);
    ASSERT_TRUE(inherited.Load(*engine_, 0, command->inherited.get()));
    ASSERT_TRUE(loaded.Load(*engine_, 0));
    EXPECT_EQ(DescribeIntents(inherited.intents()), DescribeIntents(loaded.intents()));
    EXPECT_EQ(inherited.committed().size(), state().committed().size());
    EXPECT_EQ(inherited.gc_threshold(), state().gc_threshold());
  }

  // A snapshot changes the engine without a command.
  void InstallSnapshot() {
    ASSERT_TRUE(state().WriteDeferred(engine_).ok());
    storage::WriteBatch batch;
    for (uint64_t i = 0; i < keys_; ++i) mvcc::Put(&batch, Key(i), now_, "from the snapshot");
    ASSERT_TRUE(engine_->Write(std::move(batch)).ok());
    ASSERT_TRUE(state().Load(*engine_, 0));
    ExpectCacheAgrees();
  }

  void ExpectCacheAgrees() {
    const kv::Span span = state().descriptor().span;
    mvcc::ScanOptions options;
    options.ts = now_;
    const auto stored = std::get<kv::ScanReply>(*mvcc::Scan(*engine_, span, options));
    const auto cached =
        std::get<kv::ScanReply>(*state().cache().scans().Scan(*engine_, span, options));
    ASSERT_EQ(cached.rows.size(), stored.rows.size());
    NewestVersions& points = state().cache().points();
    for (size_t i = 0; i < stored.rows.size(); ++i) {
      const kv::Timestamp version = stored.rows[i].version;
      EXPECT_EQ(cached.key(i), stored.key(i));
      EXPECT_EQ(cached.rows[i].version, version);
      if (const auto* known = points.Find(stored.key(i))) EXPECT_EQ(known->ts, version);
      points.Insert(stored.key(i), {.ts = version, .live = true, .value = std::nullopt});
    }
  }

  storage::Engine* const engine_;
  TestRange range_;
  Rng rng_;
  uint64_t keys_ = 40;
  kv::Timestamp now_ = kv::Timestamp::FromWall(1000);
};

TEST(RangeState, AgreesWithTheEngineUnderRandomCommands) {
  for (uint64_t seed = 1; seed <= 10 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    storage::MemoryDisk disk;
    const auto engine =
        storage::RocksEngine::Open({.dir = "/s", .memory_disk = &disk, .cache_bytes = 1 << 20});
    ASSERT_TRUE(engine.ok()) << engine.status();
    RandomRange range(engine->get(), seed);
    for (int i = 0; i < 300 && !HasFailure(); ++i) range.Step();
  }
}

}  // namespace
}  // namespace steno::range
