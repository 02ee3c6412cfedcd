#include "sql/temporary/temporary_rows.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "base/rng.h"
#include "kv/api/keys.h"
#include "sql/exec/disk_test_util.h"

namespace steno::sql {
namespace {

using Model = std::map<kv::Key, std::string>;
using Pairs = std::vector<std::pair<kv::Key, std::string>>;

kv::Key KeyOf(uint64_t n) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(100), 1 + (n % 2)) + std::to_string(n);
}

void ExpectScan(const TemporaryRows& rows, size_t depth, const Model& model, kv::Span span,
                bool reverse) {
  Pairs expected(model.lower_bound(span.start), model.lower_bound(span.end));
  if (reverse) std::ranges::reverse(expected);
  Pairs found;
  for (;;) {
    const kv::ScanPage page = *rows.Scan(span, reverse, /*rows_max=*/7, depth);
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      found.emplace_back(page.rows.key(i), page.rows.value(i));
    }
    if (!page.resume.has_value()) break;
    (reverse ? span.end : span.start) = *page.resume;
  }
  EXPECT_TRUE(found == expected);
}

void CompareWithMaps(uint64_t keys, TestDisk* disk) {
  Rng rng(keys);
  TemporaryRows rows(RowStorage{.spill = disk});
  std::vector<Model> models(2);  // by depth
  for (int step = 0; step < 10'000 && !::testing::Test::HasFailure(); ++step) {
    const kv::Key key = KeyOf(rng.Below(keys));
    const size_t top = models.size() - 1;
    const size_t depth = rng.Below(models.size());
    const uint64_t action = rng.Below(100);
    if (action < 40) {
      const std::string value = std::to_string(step) + std::string(rng.Below(2000), 'x');
      rows.Write(key, value, top);
      models[top][key] = value;
    } else if (action < 70) {
      rows.Write(key, std::nullopt, top);
      models[top].erase(key);
    } else if (action < 75) {
      if (action == 70) rows.RollBackTo(depth);
      if (action == 71 || action == 72) {
        rows.ReleaseTo(depth);
        models[depth] = Model(models[top]);
      }
      if (action <= 72) models.resize(depth + 1);
      models.push_back(models.back());
    } else if (action < 85) {
      const Model& model = models[depth];
      EXPECT_EQ(rows.Get(key, depth)->value_or(""), model.contains(key) ? model.at(key) : "");
    } else {
      const kv::Key other = KeyOf(rng.Below(keys));
      const size_t read = action < 90 ? depth : top;
      ExpectScan(rows, read, models[read], {std::min(key, other), std::max(key, other) + '\0'},
                 /*reverse=*/action % 2 == 0);
    }
  }
}

TEST(TemporaryRows, BehaveLikeAMapForEachSavepoint) {
  TestDisk disk;
  CompareWithMaps(20, &disk);
  CompareWithMaps(200, &disk);
}

TEST(TemporaryRows, LoseNothingWhenTheDiskFills) {
  TestDisk disk(1 << 20);
  CompareWithMaps(100, &disk);
}

TEST(TemporaryRows, NeedLittleMemoryAndFewFiles) {
  TestDisk disk;
  MemoryPool pool(0);
  TemporaryRows rows({&pool, &disk});
  for (uint64_t n = 0; n < 5000; ++n) {
    rows.Write(KeyOf(2 * n), std::string(200, 'x'), 1);
    rows.ReleaseTo(0);
    ASSERT_EQ(rows.uncharged_bytes(), 0);
    ASSERT_LE(disk.files_open(), 12);
  }
  rows.DropIndexes([](const kv::Key&) { return true; });
  EXPECT_EQ(disk.files_open(), 0);
}

TEST(TemporaryRows, ForgetRowsThatATransactionHasInsertedAndDeleted) {
  MemoryPool pool(0);
  TemporaryRows rows({&pool, nullptr});
  rows.Write(KeyOf(0), "committed", 0);
  for (uint64_t n = 1; n < 20'000; ++n) {
    rows.Write(KeyOf(2 * n), "passing", 1);
    rows.Write(KeyOf(2 * n), std::nullopt, 1 + (n % 2));
    rows.ReleaseTo(1);
  }
  EXPECT_EQ(rows.uncharged_bytes(), 0);
}

TEST(TemporaryRows, ShareFilesBetweenSavepoints) {
  constexpr int kSavepoints = 300;
  TestDisk disk;
  TemporaryRows rows(RowStorage{.spill = &disk});
  const std::string value(static_cast<size_t>(disk.buffer_bytes() / 16), 'x');
  for (size_t depth = 1; depth <= kSavepoints; ++depth) rows.Write(KeyOf(2 * depth), value, depth);
  EXPECT_LT(disk.files_open(), kSavepoints / 10);
  rows.ReleaseTo(0);
  EXPECT_EQ(disk.files_open(), 1);
  EXPECT_EQ(*rows.Get(KeyOf(2), 0), value);
}

}  // namespace
}  // namespace steno::sql
