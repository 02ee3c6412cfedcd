// Compares the buffer with a map that is copied at each savepoint, and its pages with a merge of
// two maps; and the span set with a set of keys.
#include "kv/txn/write_buffer.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "kv/api/keys.h"
#include "kv/api/load_keys.h"
#include "kv/txn/bulk/overflow_test_util.h"
#include "kv/txn/span_set.h"
#include "testing/scaled_count.h"

namespace steno::txn {
namespace {

using Map = std::map<kv::Key, std::optional<std::string>>;

kv::Key RandomKey(Rng* rng) {
  return kv::Key(1, static_cast<char>('a' + rng->Below(12)));
}

// One page of a scan over `rows`, as a range gives it.
kv::ScanReply Page(const std::map<kv::Key, std::string>& rows, const kv::Span& span, bool reverse,
                   size_t max) {
  std::vector<std::pair<kv::Key, std::string>> in_order(rows.begin(), rows.end());
  if (reverse) std::reverse(in_order.begin(), in_order.end());
  kv::ScanReply page;
  for (const auto& [key, value] : in_order) {
    if (!span.Contains(key)) continue;
    if (page.rows.size() == max) {
      page.resume = reverse ? kv::Key(page.key(max - 1)) : key;
      break;
    }
    page.Append(key, value, kv::Timestamp(1));
  }
  return page;
}

// All pages of a scan, put together; each is as the contract says.
Map ScanAll(const WriteBuffer& buffer, const std::map<kv::Key, std::string>& rows, kv::Span span,
            bool reverse, int64_t max_rows, size_t range_max, kv::SavepointToken snapshot,
            bool* ordered) {
  Map found;
  std::optional<kv::Key> last;
  for (int pages = 0; pages < 100; ++pages) {
    kv::ScanPage page =
        buffer.Overlay(span, reverse, max_rows, Page(rows, span, reverse, range_max), snapshot);
    EXPECT_TRUE(max_rows == 0 || static_cast<int64_t>(page.rows.rows.size()) <= max_rows);
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      const kv::Key key(page.rows.key(i));
      if (last) *ordered &= reverse ? key < *last : key > *last;
      last = key;
      found[key] = std::string(page.rows.value(i));
    }
    if (!page.resume) return found;
    (reverse ? span.end : span.start) = *page.resume;
  }
  ADD_FAILURE() << "the scan does not end";
  return found;
}

std::vector<kv::Write> TakeAll(WriteBuffer* buffer) {
  if (!buffer->has_overflow()) return buffer->TakeAll();
  const std::unique_ptr<Overflow> overflow = buffer->TakeOverflow();
  Overflow::Reader reader(overflow.get(), {"a", "z"});
  std::vector<kv::Write> writes;
  for (kv::Write write; *reader.Next(&write);) writes.push_back(write);
  return writes;
}

// `model`: the writes that the snapshot sees.
void CheckReads(const WriteBuffer& buffer, const std::map<kv::Key, std::string>& rows,
                kv::SavepointToken snapshot, const Map& model, Rng* rng) {
  const kv::Key point = RandomKey(rng);
  const std::optional<std::string>* const found = buffer.Find(point, snapshot);
  ASSERT_EQ(found != nullptr, model.contains(point));
  if (found != nullptr) ASSERT_EQ(*found, model.at(point));

  kv::Span span{RandomKey(rng), RandomKey(rng)};
  if (span.end <= span.start) span = {"a", "z"};
  Map expected;
  for (const auto& [key, value] : rows) {
    if (span.Contains(key)) expected[key] = value;
  }
  for (const auto& [key, value] : model) {
    if (!span.Contains(key)) continue;
    expected.erase(key);
    if (value) expected[key] = value;
  }
  bool ordered = true;
  ASSERT_EQ(ScanAll(buffer, rows, span, rng->Chance(1, 2), rng->Between(0, 4), rng->Below(4) + 1,
                    snapshot, &ordered),
            expected);
  ASSERT_TRUE(ordered);
}

void RunHistory(uint64_t seed, WriteBufferOptions options = {}) {
  Rng rng(seed);
  WriteBuffer buffer(options);
  const bool in_memory = options.space == nullptr;
  Map model;
  std::vector<std::pair<kv::SavepointToken, Map>> savepoints;
  std::map<kv::Key, std::string> rows;
  for (int i = 0; i < 8; ++i) rows[RandomKey(&rng)] = "row";
  for (int step = 0; step < 60; ++step) {
    switch (rng.Below(8)) {
      case 0:
        savepoints.emplace_back(buffer.CreateSavepoint(), model);
        break;
      case 1:
        if (savepoints.empty()) break;
        savepoints.resize(rng.Below(savepoints.size()) + 1);
        model = savepoints.back().second;
        buffer.RollbackTo(savepoints.back().first);
        break;
      case 2: {
        if (savepoints.empty()) break;
        const size_t at = rng.Below(savepoints.size());
        buffer.Release(savepoints[at].first);
        savepoints.resize(at);
        break;
      }
      default: {
        const kv::Key key = RandomKey(&rng);
        std::optional<std::string> value;
        if (!rng.Chance(1, 3)) value = std::string(rng.Below(5), 'v');
        model[key] = value;
        buffer.Write(key, value);
      }
    }
    int64_t bytes = 0;
    for (const auto& [key, value] : model) {
      ASSERT_NE(buffer.Find(key), nullptr);
      ASSERT_EQ(*buffer.Find(key), value);
      bytes += static_cast<int64_t>(key.size() + (value ? value->size() : 0));
    }
    ASSERT_EQ(buffer.HasIn({"a", "z"}), !model.empty());
    ASSERT_EQ(buffer.bytes() > 0, !model.empty());
    if (in_memory) ASSERT_GE(buffer.bytes(), bytes);
    if (in_memory && savepoints.empty()) ASSERT_EQ(buffer.bytes(), bytes);
    ASSERT_EQ(buffer.In({"a", "z"}).size(), model.size());

    ASSERT_NO_FATAL_FAILURE(CheckReads(buffer, rows, 0, model, &rng));
    for (const auto& [snapshot, then] : savepoints) {
      ASSERT_NO_FATAL_FAILURE(CheckReads(buffer, rows, snapshot, then, &rng));
    }
  }
  size_t writes = 0;
  for (const kv::Write& write : TakeAll(&buffer)) {
    ASSERT_EQ(model.at(write.key), write.value);
    ++writes;
  }
  ASSERT_EQ(writes, model.size());
  ASSERT_EQ(buffer.bytes(), 0);
}

// Each write may go to the file at once, or after some others.
TEST(WriteBuffer, AgreesWithTheModelWhereItHasNoPlace) {
  MemoryOverflowSpace space;
  for (uint64_t seed = 1; seed <= ScaledCount(500) && !testing::Test::HasFatalFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RunHistory(seed, {.space = &space,
                      .memory_bytes_max = static_cast<int64_t>(seed % 30),
                      .page_bytes_max = static_cast<int64_t>(seed % 7)});
    ASSERT_EQ(space.bytes, 0);
  }
}

// More than a block, and a run for each thousand.
TEST(WriteBuffer, FindsManyWritesAgain) {
  MemoryOverflowSpace space;
  WriteBuffer buffer({.space = &space, .memory_bytes_max = 1 << 20});
  const auto key = [](int i) { return "k" + std::to_string(1'000'000 + i * 7919 % 50'000); };
  for (int i = 0; i < 50'000; ++i) buffer.Write(key(i), std::string(100, 'a'));
  for (int i = 0; i < 50'000; i += 3) buffer.Write(key(i), std::to_string(i));
  ASSERT_TRUE(buffer.has_overflow());
  EXPECT_LT(buffer.bytes(), 3 << 20);
  for (int i = 0; i < 50'000; i += 11) {
    ASSERT_NE(buffer.Find(key(i)), nullptr);
    ASSERT_EQ(**buffer.Find(key(i)), i % 3 == 0 ? std::to_string(i) : std::string(100, 'a'));
  }
  EXPECT_EQ(buffer.Find("k1000000a"), nullptr);
  const std::unique_ptr<Overflow> all = buffer.TakeOverflow();
  ASSERT_EQ(all->Spans().size(), 50'000u);
  Overflow::Reader reader(all.get(), {"k", "l"});
  kv::Write write;
  std::string last;
  int writes = 0;
  for (; *reader.Next(&write); ++writes) {
    ASSERT_LT(last, write.key);
    last = write.key;
  }
  EXPECT_EQ(writes, 50'000);
}

TEST(WriteBuffer, SaysThatTheDiskIsFull) {
  MemoryOverflowSpace space;
  space.bytes_max = 100;
  WriteBuffer buffer({.space = &space, .memory_bytes_max = 60});
  for (int i = 0; i < 20; ++i) buffer.Write("k" + std::to_string(i), "0123456789");
  ASSERT_TRUE(buffer.failure().has_value());
  EXPECT_EQ(buffer.failure()->kind, kv::ErrorKind::kDiskFull);
}

TEST(WriteBuffer, AgreesWithTheModel) {
  for (uint64_t seed = 1; seed <= ScaledCount(500) && !testing::Test::HasFatalFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RunHistory(seed);
  }
}

TEST(SpanSet, CoversWhatWasAddedAndNothingElseWhileItIsSmall) {
  for (uint64_t seed = 1; seed <= 300 && !testing::Test::HasFatalFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    const bool small = rng.Chance(1, 2);
    SpanSet set(small ? 3 : 100);
    std::set<kv::Key> added;
    for (int i = 0; i < 15; ++i) {
      kv::Span span = kv::Span::Point(RandomKey(&rng));
      if (rng.Chance(1, 3)) span.end = RandomKey(&rng);
      set.Add(span);
      for (char c = 'a'; c <= 'm'; ++c) {
        if (span.Contains(kv::Key(1, c))) added.insert(kv::Key(1, c));
      }
      ASSERT_LE(set.size(), small ? 3 : 100);
      const std::vector<kv::Span> spans = set.ToSpans();
      for (char c = 'a'; c <= 'm'; ++c) {
        const kv::Key key(1, c);
        int covered = 0;
        for (const kv::Span& s : spans) covered += s.Contains(key);
        ASSERT_EQ(covered, set.Contains(key) ? 1 : 0);
        if (added.contains(key)) ASSERT_EQ(covered, 1) << key;
        if (!small) ASSERT_EQ(covered, added.contains(key) ? 1 : 0) << key;
      }
    }
  }
}

TEST(SpanSet, MergesRowsOfOneTableBeforeRowsOfTwo) {
  SpanSet set(4);
  for (const char* key : {"t1/a", "t1/b", "t2/a", "t2/b", "t2/c"}) set.Add(kv::Span::Point(key));
  EXPECT_FALSE(set.Contains("t1/c"));
  EXPECT_FALSE(set.Contains("t2/"));
  EXPECT_TRUE(set.Contains("t1/a"));
  EXPECT_TRUE(set.Contains("t2/bb"));
}

TEST(SpanSet, NeverGrowsOverTheRecordsOfLoads) {
  SpanSet set(2);
  for (const kv::Key& key : {kv::LoadKeyPrefix() + "o", kv::Key("a"), kv::Key("b")}) {
    set.Add(kv::Span::Point(key));
  }
  EXPECT_EQ(set.size(), 2);
  EXPECT_FALSE(set.Contains(kv::LoadKeyPrefix() + "r"));
}

TEST(SpanSet, NeverGrowsOverOtherSettings) {
  SpanSet set(2);
  for (const char* name : {"a", "c", "e"}) set.Add(kv::Span::Point(kv::keys::Setting(name)));
  EXPECT_FALSE(set.Contains(kv::keys::Setting("b")));
  EXPECT_FALSE(set.Contains(kv::keys::Setting("d")));
}

TEST(SpanSet, NeverGrowsOverOtherTables) {
  SpanSet set(8);
  for (uint64_t table = 100; table < 300; table += 2) {
    for (const char* row : {"a", "c", "e", "g", "i"}) {
      set.Add(
          kv::Span::Point(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 1) + row));
    }
  }
  EXPECT_LE(set.size(), 200);
  for (uint64_t table = 100; table < 300; table += 2) {
    EXPECT_TRUE(set.Contains(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 1) + "e"));
    EXPECT_FALSE(set.Contains(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table + 1), 1)));
  }
}

TEST(WriteBuffer, SpillsManySmallWrites) {
  MemoryOverflowSpace space;
  WriteBuffer buffer({.space = &space, .memory_keys_max = 300});
  for (int i = 0; i < 1000; ++i) {
    buffer.Write(std::to_string(i), std::nullopt);
    EXPECT_LE(buffer.size(), 300U);
  }
  EXPECT_EQ(buffer.In({"0", "a"}).size(), 1000U);
}

}  // namespace
}  // namespace steno::txn
