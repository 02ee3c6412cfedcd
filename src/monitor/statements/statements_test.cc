#include <algorithm>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "monitor/statements/cluster_history.h"
#include "monitor/statements/rings.h"

namespace steno::monitor {
namespace {

constexpr int64_t kMidnightS = 1'800'057'600;
constexpr StatementKey kQuery = {.user = 10, .database = 1, .query_id = -7};

Tally CallsOf(int calls, uint64_t micros, std::string_view sqlstate = {}) {
  LiveTally live;
  for (int i = 0; i < calls; ++i) live.AddCall(micros, 1, sqlstate);
  return live.Take();
}

StatementTallies OneQuery(int calls) {
  StatementTallies tallies;
  tallies.Add(kQuery, "SELECT $1", CallsOf(calls, 1000));
  return tallies;
}

uint64_t CallsIn(const std::vector<std::string>& buckets) {
  uint64_t calls = 0;
  for (const std::string& bytes : buckets) {
    const StatementBucket bucket = DecodeBucket(bytes).value();
    for (const auto& [key, entry] : bucket.tallies.entries()) calls += entry.tally.calls;
  }
  return calls;
}

class RingsInMemory {
 public:
  StatementRings Open() {
    return StatementRings([this](size_t offset, size_t bytes) {
      return offset < file.size() ? file.substr(offset, bytes) : "";
    });
  }
  void Write(const std::vector<FileWrite>& writes) {
    for (const FileWrite& write : writes) {
      file.resize(std::max(file.size(), write.offset + write.bytes.size()));
      file.replace(write.offset, write.bytes.size(), write.bytes);
    }
  }

  std::string file;
};

TEST(Tally, FindsPercentilesOfMergedHistograms) {
  for (uint64_t slow_us = 10; slow_us < 3'000'000'000; slow_us = slow_us * 7 / 3) {
    Tally tally = CallsOf(980, 2);
    tally.Add(CallsOf(19, slow_us));
    tally.Add(CallsOf(1, 3 * slow_us));
    const double slow_ms = static_cast<double>(slow_us) / 1000;
    EXPECT_NEAR(tally.QuantileMs(0.99), slow_ms, slow_ms / 4);
    EXPECT_LE(tally.QuantileMs(0.5), 0.003);
    EXPECT_DOUBLE_EQ(tally.QuantileMs(1), 3 * slow_ms);
  }
  EXPECT_DOUBLE_EQ(CallsOf(3, 50'000).QuantileMs(0.99), 50);
  EXPECT_EQ(Tally().QuantileMs(0.99), 0);
}

TEST(Tally, BoundsTheClassesOfErrors) {
  Tally tally;
  for (int i = 10; i < 40; ++i) tally.Add(CallsOf(2, 1, std::to_string(i) + "000"));
  EXPECT_EQ(tally.ErrorCount(), 60);
  EXPECT_EQ(tally.errors.at("10"), 2);
  EXPECT_EQ(tally.errors.size(), Tally::kErrorClassesMax + 1);
}

TEST(StatementBucket, KeepsTheCostliestTheFailingAndAllTotals) {
  StatementBucket bucket{kMidnightS, kFineBucketS, StatementTallies()};
  bucket.tallies.Add(kQuery, "SELECT $1 / $2", CallsOf(1, 0, "22012"));
  Tally spread;
  for (uint64_t micros = 1; micros < 1'000'000'000; micros += micros / 6 + 1) {
    spread.Add(CallsOf(1, micros));
  }
  for (int64_t id = 1; id <= 2000; ++id) {
    Tally tally = spread;
    tally.total_us += static_cast<uint64_t>(id);
    bucket.tallies.Add({.user = 10, .query_id = id}, std::string(4000, 'x'), tally);
  }
  const std::string bytes = EncodeBucket(bucket);
  EXPECT_LE(bytes.size(), kBucketBytesMax);
  EXPECT_EQ(CallsIn({bytes}), 2000 * spread.calls + 1);
  const StatementTallies::Entries kept = DecodeBucket(bytes).value().tallies.entries();
  EXPECT_EQ(kept.at(kQuery).tally, CallsOf(1, 0, "22012"));
  EXPECT_TRUE(kept.at({.user = 10, .query_id = 2000}).text.ends_with("x ..."));
  EXPECT_FALSE(kept.contains({.user = 10, .query_id = 1000}));
}

TEST(StatementBucket, DecodesCorruptBytesSafely) {
  const std::string bytes = EncodeBucket({kMidnightS, kFineBucketS, OneQuery(3)});
  EXPECT_FALSE(DecodeBucket(bytes.substr(0, bytes.size() - 1)).has_value());
  for (size_t at = 0; at < bytes.size(); ++at) {
    for (int bit = 0; bit < 8; ++bit) {
      std::string changed = bytes;
      changed[at] = static_cast<char>(changed[at] ^ (1 << bit));
      if (const auto bucket = DecodeBucket(changed)) {
        EXPECT_LE(EncodeBucket(*bucket).size(), kBucketBytesMax);
      }
    }
  }
}

TEST(StatementRings, ContinuesABucketAfterARestartOrAClockJump) {
  RingsInMemory disk;
  disk.Write(disk.Open().Add(OneQuery(1), kMidnightS));
  StatementRings rings = disk.Open();
  disk.Write(rings.Add(OneQuery(2), kMidnightS + 10));
  disk.Write(rings.Add(OneQuery(4), kMidnightS + 300));
  disk.Write(rings.Add(OneQuery(8), kMidnightS + 299));
  EXPECT_EQ(CallsIn(disk.Open().Read({kFineBucketS, kMidnightS, 1})), 11);
  EXPECT_EQ(CallsIn(disk.Open().Read({kCoarseBucketS, kMidnightS, 1})), 15);
}

TEST(StatementRings, LosesOnlyTheTornSlot) {
  RingsInMemory disk;
  StatementRings rings = disk.Open();
  disk.Write(rings.Add(OneQuery(1), kMidnightS));
  disk.Write(rings.Add(OneQuery(2), kMidnightS + 300));
  std::vector<FileWrite> writes = rings.Add(OneQuery(4), kMidnightS + 310);
  writes[0].bytes.resize(writes[0].bytes.size() / 2);
  disk.Write(writes);
  EXPECT_EQ(CallsIn(disk.Open().Read({kFineBucketS, kMidnightS, 2})), 1);
  EXPECT_EQ(CallsIn(disk.Open().Read({kCoarseBucketS, kMidnightS, 1})), 7);
}

TEST(StatementRings, CoversAWeekOnceAndForgetsWhatIsOlder) {
  RingsInMemory disk;
  StatementRings rings = disk.Open();
  const auto all_calls = [&rings](int64_t now_s) {
    uint64_t calls = 0;
    for (const BucketSpan& span : AllBuckets(now_s)) calls += CallsIn(rings.Read(span));
    return calls;
  };
  const int64_t last = 12 * (kCoarseBuckets + 30);
  for (int64_t step = 0; step <= last; ++step) {
    const int64_t now_s = kMidnightS + step * kFineBucketS + 7;
    disk.Write(rings.Add(OneQuery(1), now_s));
    if (step % 97 == 0 && step < 12 * kCoarseBuckets) {
      EXPECT_EQ(all_calls(now_s), step + 1);
    }
  }
  const int64_t end_s = kMidnightS + last * kFineBucketS;
  EXPECT_EQ(all_calls(end_s), 12 * (kCoarseBuckets - 1) + 1);
  EXPECT_EQ(CallsIn(rings.Read(BucketsOfWindow(end_s, 3600))), 13);
  EXPECT_EQ(all_calls(end_s + kCoarseBuckets * kCoarseBucketS), 0);
  EXPECT_LE(disk.file.size(), 16 << 20);
}

TEST(StatementHistory, MergesNodesWithinItsMemory) {
  MemoryPool pool(MemoryShare::kChunkBytes);
  StatementHistory history(&pool);
  ASSERT_TRUE(history.Add({kMidnightS, kFineBucketS, OneQuery(1)}));
  ASSERT_TRUE(history.Add({kMidnightS, kFineBucketS, OneQuery(2)}));
  std::vector<uint64_t> calls;
  history.ForEachBucket([&calls](const StatementBucket& bucket) {
    calls.push_back(bucket.tallies.entries().at(kQuery).tally.calls);
  });
  EXPECT_EQ(calls, std::vector<uint64_t>{3});
  bool fits = true;
  for (int64_t i = 1; i < 2000 && fits; ++i) fits = history.Add({i, kFineBucketS, OneQuery(1)});
  EXPECT_FALSE(fits);
}

}  // namespace
}  // namespace steno::monitor
