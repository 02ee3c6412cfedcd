#include "kv/range/cache/newest_versions.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "base/rng.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/random_commands_test_util.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"

namespace steno::range {
namespace {

using kv::Timestamp;

// What an entry holds, and something for the tables.
constexpr size_t kEntryBytesMin = 100;

// An engine, and all that is known of it.
class Known {
 public:
  explicit Known(size_t bytes_max) : memory_(bytes_max) {
    auto engine =
        storage::RocksEngine::Open({.dir = "/s", .memory_disk = &disk_, .cache_bytes = 1 << 20});
    EXPECT_TRUE(engine.ok()) << engine.status();
    engine_ = *std::move(engine);
  }

  void Apply(storage::WriteBatch batch) {
    newest_.OnApplied(batch);
    EXPECT_TRUE(engine_->Write(std::move(batch)).ok());
  }

  // Compares, or learns. Whether the key was known.
  bool Look(const std::string& key) {
    const auto read = mvcc::Get(*engine_, key, {.ts = Timestamp::Max()});
    EXPECT_TRUE(read.ok()) << read.status();
    const auto& reply = std::get<kv::GetReply>(*read);
    const NewestVersions::Newest* known = newest_.Find(key);
    if (known == nullptr) {
      if (reply.version.empty()) LookBehind(key);
      newest_.Insert(key, NewestVersions::Newest::Of(reply.version, reply.value));
      return false;
    }
    EXPECT_EQ(known->ts, reply.version) << key;
    EXPECT_EQ(known->live, reply.value.has_value()) << key;
    if (known->value.has_value()) EXPECT_EQ(known->value, reply.value) << key;
    return true;
  }

  // Learns up to where there is nothing.
  void LookBehind(const std::string& key) {
    const auto next = engine_->NewIterator(storage::Cf::kData, {});
    next->Seek(storage::MvccBound(key));
    const std::string end =
        next->Valid() ? std::string(storage::MvccUserKey(next->key())) : std::string("z");
    newest_.InsertEmpty(key, end);
  }

  storage::Engine& engine() { return *engine_; }
  NewestVersions& newest() { return newest_; }

 private:
  storage::MemoryDisk disk_;
  std::unique_ptr<storage::RocksEngine> engine_;
  VersionMemory memory_;
  NewestVersions newest_{&memory_};
};

TEST(NewestVersions, AreWhatTheEngineHolds) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    Known known(rng.Chance(1, 2) ? 8'000 : NewestVersions::kBytesMax);
    int hits = 0;
    for (int64_t now = 100; now < 1'100; ++now) {
      known.Apply(RandomCommand(known.engine(), now, 2 * NewestVersions::kValueBytesMax, &rng));
      for (int i = 0; i < 3; ++i) hits += known.Look(KeyOf(rng.Below(40))) ? 1 : 0;
    }
    EXPECT_GT(hits, 300);
  }
}

TEST(NewestVersions, ForgetOfASpanThatIsRemovedAndOfNothingElse) {
  NewestVersions newest;
  for (const char* const key : {"a", "b", "c", "d"}) {
    newest.Insert(key, {.ts = Timestamp(1), .live = true, .value = "v"});
  }
  storage::WriteBatch removal;
  removal.DeleteRange(storage::Cf::kData, storage::MvccBound("b"), storage::MvccBound("d"));
  newest.OnApplied(removal);
  EXPECT_EQ(newest.Find("b"), nullptr);
  EXPECT_EQ(newest.Find("c"), nullptr);
  newest.Insert("c", {.ts = Timestamp(2), .live = true, .value = "w"});
  for (const char* const key : {"a", "c", "d"}) EXPECT_NE(newest.Find(key), nullptr) << key;
}

// Also where all of it is in use, and where values grow after they came.
TEST(NewestVersions, KeepToTheirBytes) {
  constexpr size_t kBytesMax = 100'000;
  VersionMemory memory(kBytesMax);
  NewestVersions newest(&memory);
  for (uint64_t i = 0; i < 2'000; ++i) {
    newest.Insert(KeyOf(i), {.ts = Timestamp(1), .live = true, .value = "v"});
    for (uint64_t used = 0; used <= i; ++used) newest.Find(KeyOf(used));
    ASSERT_LE(newest.bytes(), kBytesMax);
  }
  EXPECT_GT(newest.bytes(), kBytesMax - 2 * kEntryBytesMin);
  storage::WriteBatch batch;
  for (uint64_t i = 0; i < 2'000; ++i)
    mvcc::Put(&batch, KeyOf(i), Timestamp(2), std::string(900, 'v'));
  newest.OnApplied(batch);
  EXPECT_LE(newest.bytes(), kBytesMax);
  EXPECT_GT(newest.bytes(), kBytesMax / 2);
}

TEST(NewestVersions, KnowWhereATableGrows) {
  NewestVersions newest;
  EXPECT_FALSE(newest.GrowsAt("row 100"));
  EXPECT_FALSE(newest.GrowsAt("row 900"));  // it may lie anywhere
  EXPECT_TRUE(newest.GrowsAt("row 901"));
  newest.InsertEmpty("row 901", "s");
  // Commits may come in another order than their keys.
  for (const char* key : {"row 903", "row 902", "row 901", "row 904"}) {
    ASSERT_NE(newest.Find(key), nullptr) << key;
    EXPECT_TRUE(newest.Find(key)->ts.empty());
    storage::WriteBatch batch;
    mvcc::Put(&batch, key, Timestamp(1), "v");
    newest.OnApplied(batch);
    EXPECT_EQ(newest.Find(key), nullptr) << key;
  }
  EXPECT_NE(newest.Find("row 905"), nullptr);
  EXPECT_EQ(newest.Find("s"), nullptr);
  newest.Clear();
  EXPECT_EQ(newest.Find("row 905"), nullptr);
}

TEST(NewestVersions, KnowWhereNumberedRowsGrow) {
  NewestVersions newest;
  EXPECT_FALSE(newest.GrowsAt("row 100 beta"));
  EXPECT_FALSE(newest.GrowsAt("row 101 alpha"));  // it may be by chance
  EXPECT_TRUE(newest.GrowsAt("row 102 gamma"));
  EXPECT_FALSE(newest.GrowsAt("row 402 beta"));
}

TEST(NewestVersions, OfARangeThatNobodyReadsMakeRoomForOthers) {
  constexpr size_t kBytesMax = 100'000;
  VersionMemory memory(kBytesMax);
  NewestVersions idle(&memory);
  const auto busy = std::make_unique<NewestVersions>(&memory);
  for (uint64_t i = 0; i < 2'000; ++i) idle.Insert(KeyOf(i), {.ts = Timestamp(1)});
  EXPECT_GT(idle.bytes(), kBytesMax / 2);
  for (uint64_t i = 0; i < 4'000; ++i) {
    busy->Insert(KeyOf(i), {.ts = Timestamp(1)});
    ASSERT_LE(idle.bytes() + busy->bytes(), kBytesMax);
  }
  EXPECT_LT(idle.bytes(), kBytesMax / 100);
  EXPECT_GT(busy->bytes(), kBytesMax / 2);
}

TEST(NewestVersions, AShardBorrowsTheBudgetThatOthersLeave) {
  constexpr size_t kBytesMax = 100'000;
  const auto budget = std::make_shared<VersionMemory::Budget>(kBytesMax, 2);
  VersionMemory first_memory(budget);
  VersionMemory second_memory(budget);
  NewestVersions first(&first_memory);
  NewestVersions second(&second_memory);
  for (uint64_t i = 0; i < 2'000; ++i) first.Insert(KeyOf(i), {.ts = Timestamp(1)});
  EXPECT_GT(first.bytes(), kBytesMax * 9 / 10);
  for (uint64_t i = 0; i < 2'000; ++i) second.Insert(KeyOf(i), {.ts = Timestamp(1)});
  EXPECT_GT(second.bytes(), kBytesMax * 4 / 10);
  first_memory.MakeRoom();
  EXPECT_GT(first.bytes(), kBytesMax * 4 / 10);
  EXPECT_LE(first.bytes() + second.bytes(), kBytesMax);
}

TEST(NewestVersions, KeepWhatIsAskedForAgain) {
  VersionMemory memory(10'000);
  NewestVersions newest(&memory);
  newest.Insert("often", {.ts = Timestamp(1)});
  for (uint64_t i = 0; i < 1'000; ++i) {
    newest.Insert(KeyOf(i), {.ts = Timestamp(1)});
    ASSERT_NE(newest.Find("often"), nullptr) << i;
  }
  EXPECT_EQ(newest.Find(KeyOf(0)), nullptr);
  newest.Clear();
  EXPECT_EQ(newest.Find("often"), nullptr);
}

TEST(NewestVersions, StopGuessingUntilAnEmptySpanHelps) {
  NewestVersions newest;
  int seeks = 0;
  for (int i = 0; i < 200; ++i)
    seeks += newest.GrowsAt(static_cast<char>(i) + std::string("random"));
  EXPECT_EQ(seeks, 7);
  newest.InsertEmpty("row 1", "row 5");
  EXPECT_NE(newest.Find("row 2"), nullptr);
  EXPECT_FALSE(newest.GrowsAt("row 6"));
  EXPECT_TRUE(newest.GrowsAt("row 7"));
}

}  // namespace
}  // namespace steno::range
