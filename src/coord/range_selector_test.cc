#include "coord/range_selector.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/rng.h"

namespace steno::coord {
namespace {

// Sorts all records, which are in the order of their keys, and then cuts.
std::vector<std::string> KeysByFullSort(const RangeOp& op, std::vector<KeyRecord> records) {
  const auto less = [&op](const KeyRecord& a, const KeyRecord& b) {
    if (op.target == Field::kKey) return a.key < b.key;
    return op.target == Field::kValue ? a.value < b.value : a.version < b.version;
  };
  std::ranges::stable_sort(records, [&](const KeyRecord& a, const KeyRecord& b) {
    return op.order == RangeOp::Order::kDescending ? less(b, a) : less(a, b);
  });
  std::vector<std::string> keys;
  for (const KeyRecord& record : records) {
    if (op.limit == 0 || std::ssize(keys) < op.limit) keys.push_back(record.key);
  }
  return keys;
}

TEST(RangeSelector, AgreesWithAFullSortAndKeepsTwiceItsLimit) {
  Rng rng(1);
  for (int round = 0; round < 300; ++round) {
    std::vector<KeyRecord> records(rng.Below(40));
    for (size_t i = 0; i < records.size(); ++i) {
      records[i].key = std::to_string(100 + i);
      records[i].value = std::to_string(rng.Below(5));
      records[i].version = rng.Between(1, 5);
    }
    constexpr Field kTargets[] = {Field::kKey, Field::kValue, Field::kVersion};
    const RangeOp op{.limit = rng.Between(0, 8),
                     .order = static_cast<RangeOp::Order>(rng.Below(3)),
                     .target = kTargets[rng.Below(3)],
                     .keys_only = rng.Chance(1, 2)};
    const std::vector<std::string> expected = KeysByFullSort(op, records);
    for (size_t i = records.size(); i > 1; --i) std::swap(records[i - 1], records[rng.Below(i)]);
    RangeSelector selector(&op);
    for (const KeyRecord& record : records) {
      selector.Add(record);
      if (op.limit > 0) ASSERT_LE(selector.kept(), 2 * static_cast<size_t>(op.limit));
    }
    const RangeAnswer answer = std::move(selector).Finish();
    std::vector<std::string> keys;
    for (const KeyRecord& record : answer.keys) {
      keys.push_back(record.key);
      EXPECT_EQ(record.value.empty(), op.keys_only);
    }
    ASSERT_EQ(keys, expected) << "round " << round;
    EXPECT_EQ(answer.count, std::ssize(records));
    EXPECT_EQ(answer.more, keys.size() < records.size());
  }
}

}  // namespace
}  // namespace steno::coord
