#include "sql/schema/index/entry_sorter.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sql/exec/await_test_util.h"
#include "sql/exec/disk_test_util.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using SorterEntries = std::vector<std::pair<std::string, std::string>>;

Task<SqlStatus> NeverPause() {
  co_return SqlStatus();
}

std::string ScatteredKey(int i) {
  return absl::StrCat("key ", i * 7919 % 1'000'003);
}

// Adds up to `count` entries, for as long as there is room. Returns them in key order.
SorterEntries FillSorter(EntrySorter* sorter, int count) {
  std::map<std::string, std::string> added;
  for (int i = 0; i < count; ++i) {
    sorter->Add(ScatteredKey(i), added[ScatteredKey(i)] = absl::StrCat(i));
    if (i % 10 == 0 && !*Await(sorter->MakeRoom())) break;
  }
  return {added.begin(), added.end()};
}

SorterEntries DrainSorter(EntrySorter* sorter) {
  SorterEntries entries;
  for (kv::SortedRows chunk; !(chunk = *Await(sorter->Next())).empty();) {
    kv::SortedRows::Reader reader(chunk);
    kv::KeyView key;
    for (std::string_view value; reader.Next(&key, &value);) entries.emplace_back(key, value);
  }
  return entries;
}

TEST(EntrySorter, MergesRunsFromMemoryAndDisk) {
  for (const int count : {0, 1, 100, 5000}) {
    TestDisk disk;
    EntrySorter sorter(nullptr, &disk, NeverPause);
    const SorterEntries added = FillSorter(&sorter, count);
    EXPECT_EQ(std::ssize(added), count);
    EXPECT_EQ(disk.files_open(), count == 5000 ? 1 : 0);
    EXPECT_EQ(DrainSorter(&sorter), added);
    EXPECT_FALSE(sorter.has_duplicate());
  }
}

TEST(EntrySorter, KeepsWhatWasAddedWhenItRunsOutOfRoom) {
  for (const int64_t disk_bytes : {0, 20'000, 1 << 30}) {
    TestDisk disk(disk_bytes);
    EntrySorter sorter(nullptr, &disk, NeverPause);
    const SorterEntries added = FillSorter(&sorter, 50'000);
    EXPECT_LT(added.size(), 50'000U);
    EXPECT_EQ(DrainSorter(&sorter), added);
  }
}

TEST(EntrySorter, FindsADuplicateInAnyRun) {
  for (const int twice : {0, 2500, 4900, 4999}) {
    TestDisk disk;
    EntrySorter sorter(nullptr, &disk, NeverPause);
    FillSorter(&sorter, 5000);
    sorter.Add(ScatteredKey(twice), "again");
    DrainSorter(&sorter);
    EXPECT_TRUE(sorter.has_duplicate()) << twice;
  }
}

Task<SqlStatus> FailAsCancelled() {
  co_return errors::Make(sqlstate::kQueryCanceled, "cancelled");
}

TEST(EntrySorter, StopsWhenPacingFails) {
  EntrySorter sorter(nullptr, nullptr, FailAsCancelled);
  sorter.Add("a", "");
  EXPECT_FALSE(Await(sorter.Next()).has_value());
}

}  // namespace
}  // namespace steno::sql
