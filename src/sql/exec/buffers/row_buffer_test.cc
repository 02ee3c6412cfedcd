// RowBuffer and KeySet against containers in memory, with a disk that may fill up.
#include "sql/types/spill/row_buffer.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "base/memory_pool.h"
#include "base/rng.h"
#include "sql/exec/disk_test_util.h"
#include "sql/exec/write/key_set.h"

namespace steno::sql {
namespace {

constexpr int64_t kLargeDiskBytes = int64_t{1} << 40;

// Rows have different widths, and may be empty.
Row BufferedRow(int64_t number) {
  Row row(static_cast<size_t>(number % 4));
  if (!row.empty()) row.back() = Datum::String(std::string(number % 300, 'x'));
  if (row.size() > 1) row[0] = Datum::Int(number);
  return row;
}

std::string TextOfBufferedRow(const Row& row) {
  std::string text;
  for (const Datum& value : row) {
    text += value.is_null()                        ? "NULL"
            : value.kind() == Datum::Kind::kString ? std::string(value.as_string())
                                                   : std::to_string(value.as_int());
    text += ',';
  }
  return text;
}

TEST(RowBuffer, AgreesWithAVector) {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    TestDisk disk(seed % 2 == 0 ? kLargeDiskBytes : rng.Between(0, 20'000));
    RowBuffer buffer({.spill = &disk});
    std::vector<std::string> expected;
    for (int step = 0; step < 1000; ++step) {
      const auto at = static_cast<size_t>(rng.Between(0, std::ssize(expected)));
      if (rng.Chance(1, 100)) {
        ASSERT_TRUE(buffer.Truncate(at).has_value());
        expected.resize(at);
      } else if (rng.Chance(1, 3) && at < expected.size()) {
        ASSERT_EQ(TextOfBufferedRow(*buffer.Get(at)), expected[at]);
      } else {
        const Row row = BufferedRow(rng.Between(0, 100'000));
        ASSERT_TRUE(buffer.Add(row).has_value());
        expected.push_back(TextOfBufferedRow(row));
      }
    }
    RowBuffer released = buffer.Release();
    EXPECT_TRUE(buffer.empty());
    std::vector<std::string> taken;
    for (size_t next = 0; next < released.size();) {
      const SqlResult<std::vector<Row>> chunk = released.TakeChunk(&next);
      for (const Row& row : *chunk) taken.push_back(TextOfBufferedRow(row));
    }
    EXPECT_EQ(taken, expected);
    released.Clear();
    EXPECT_EQ(disk.files_open(), 0);
  }
}

TEST(RowBuffer, FailsOnlyIfMemoryAndDiskAreFull) {
  for (const int64_t disk_bytes : {kLargeDiskBytes, int64_t{100'000}}) {
    MemoryPool pool(1 << 20);
    TestDisk disk(disk_bytes);
    RowBuffer buffer({.memory = &pool, .spill = &disk});
    SqlStatus added;
    while (added.has_value() && buffer.size() < 10'000) added = buffer.Add(BufferedRow(299));
    if (disk_bytes == kLargeDiskBytes) {
      EXPECT_TRUE(added.has_value());
      EXPECT_EQ(pool.used_bytes(), 0);
      continue;
    }
    ASSERT_FALSE(added.has_value());
    EXPECT_EQ(added.error().sqlstate, sqlstate::kDiskFull);
    EXPECT_GT(buffer.size(), 2000U);
  }
}

TEST(KeySet, AgreesWithASet) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    TestDisk disk(seed % 2 == 0 ? kLargeDiskBytes : rng.Between(0, 20'000));
    KeySet keys({.spill = &disk});
    std::set<std::string> expected;
    for (int step = 0; step < 3000; ++step) {
      const int64_t number = rng.Between(0, 2000);
      // Some keys fill a page.
      const std::string key =
          std::to_string(number) + std::string(number % 50 == 0 ? 5000 : 0, 'x');
      ASSERT_EQ(*keys.Contains(key), expected.contains(key));
      ASSERT_EQ(*keys.Insert(key), expected.insert(key).second);
      if (!rng.Chance(1, 4)) continue;
      ASSERT_TRUE(keys.SetTag(key, 0).has_value());
      expected.erase(key);
    }
    EXPECT_EQ(disk.files_open(), 1);
  }
}

}  // namespace
}  // namespace steno::sql
