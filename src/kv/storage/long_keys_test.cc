// Keys of many kilobytes: they are found, and the indexes of their files stay small.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/rng.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"
#include "kv/storage/rocks_long_keys.h"

namespace steno::storage {
namespace {

TEST(LongKeys, ASeparatorLiesBetweenItsKeys) {
  Rng rng(1);
  const auto random_key = [&rng] {
    std::string key(rng.Next() % 2 == 0 ? 1 + rng.Next() % 3 : 600, '\xff');
    for (size_t i = 0; i < key.size() && i < 4; ++i) key[i] = "\0a\xfe\xff"[rng.Next() % 4];
    return EncodeMvccKey(key, hlc::Timestamp(1 + rng.Next() % 3));
  };
  int shortened = 0;
  for (int i = 0; i < 20'000; ++i) {
    const std::string start = random_key();
    const std::string limit = random_key();
    if (CompareMvccKeys(start, limit) >= 0) continue;
    std::string separator = start;
    ShortenLongSeparator(&separator, limit);
    if (separator == start) continue;
    ++shortened;
    ASSERT_LT(separator.size(), start.size());
    ASSERT_LT(MvccUserKey(start), MvccUserKey(separator));
    ASSERT_LT(MvccUserKey(separator), MvccUserKey(limit));
  }
  EXPECT_GT(shortened, 1000);
}

TEST(LongKeys, TheLastOneOfAFileIsStoredOnce) {
  MemoryDisk disk;
  auto engine = RocksEngine::Open({.dir = "/s", .memory_disk = &disk});
  ASSERT_TRUE(engine.ok()) << engine.status();
  const std::string key = EncodeMvccKey(std::string(1 << 20, 'x'), hlc::Timestamp(1));
  WriteBatch batch;
  batch.Put(Cf::kData, key, "v");
  ASSERT_TRUE((*engine)->Write(std::move(batch)).ok());
  ASSERT_TRUE((*engine)->Flush().ok());
  EXPECT_LT((*engine)->Stats().sst_bytes, 2 * key.size());
  EXPECT_EQ((*engine)->Get(Cf::kData, key).value(), "v");
}

constexpr int64_t kBoundKeyBytes = 64 << 10;

// Writes or deletes one long key, and flushes it. Every ninth flush compacts all files.
void FlushLongKey(RocksEngine* engine, Cf cf, int number, bool deletes = false) {
  const std::string key = EncodeMvccKey(
      absl::StrCat(100 + number, std::string(kBoundKeyBytes, 'x')), hlc::Timestamp(1));
  WriteBatch batch;
  if (deletes) {
    batch.Delete(cf, key);
  } else {
    batch.Put(cf, key, "v");
  }
  ASSERT_TRUE(engine->Write(std::move(batch)).ok());
  ASSERT_TRUE(engine->Flush().ok());
}

TEST(LongKeys, BoundOneFileHoweverOftenTheyAreFlushed) {
  for (const Cf cf : {Cf::kData, Cf::kLocal}) {
    MemoryDisk disk;
    auto engine = RocksEngine::Open(
        {.dir = "/s", .memory_disk = &disk, .long_keys_bytes = 21 * kBoundKeyBytes});
    ASSERT_TRUE(engine.ok()) << engine.status();
    for (int i = 0; i < 20; ++i) {
      FlushLongKey(engine->get(), cf, i);
      ASSERT_TRUE((*engine)->TakesLongKeys()) << i;
    }
  }
}

TEST(LongKeys, UseUpTheirMemoryUntilTheyAreDeleted) {
  MemoryDisk disk;
  auto engine =
      RocksEngine::Open({.dir = "/s", .memory_disk = &disk, .long_keys_bytes = kBoundKeyBytes});
  ASSERT_TRUE(engine.ok()) << engine.status();
  EXPECT_TRUE((*engine)->TakesLongKeys());
  for (const bool deletes : {false, true}) {
    for (int i = 0; i < 9; ++i) FlushLongKey(engine->get(), Cf::kData, i, deletes);
    EXPECT_EQ((*engine)->TakesLongKeys(), deletes);
  }
}

TEST(LongKeys, StayOutOfTheMemoryThatFilesPin) {
  constexpr int kKeys = 400;
  const std::string filler(32 << 10, 'x');
  const std::function<std::string(int)> shapes[] = {
      [&](int i) { return absl::StrCat(i, filler); },
      [&](int i) { return absl::StrCat(filler, i); },
      [&](int i) { return absl::StrCat(i / 2, filler, i); }};
  for (const auto& key_of : shapes) {
    MemoryDisk disk;
    auto engine = RocksEngine::Open({.dir = "/s", .memory_disk = &disk, .cache_bytes = 1 << 16});
    ASSERT_TRUE(engine.ok()) << engine.status();
    WriteBatch batch;
    for (int i = 0; i < kKeys; ++i) {
      batch.Put(Cf::kData, EncodeMvccKey(key_of(i), hlc::Timestamp(1)), absl::StrCat(i));
    }
    ASSERT_TRUE((*engine)->Write(std::move(batch)).ok());
    ASSERT_TRUE((*engine)->Flush().ok());
    EXPECT_LT((*engine)->Stats().block_cache_bytes, kKeys * filler.size() / 8);
    for (int i = 0; i < kKeys; ++i) {
      const auto value = (*engine)->Get(Cf::kData, EncodeMvccKey(key_of(i), hlc::Timestamp(1)));
      ASSERT_TRUE(value.ok()) << value.status();
      ASSERT_EQ(*value, absl::StrCat(i));
    }
  }
}

}  // namespace
}  // namespace steno::storage
