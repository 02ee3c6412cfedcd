#include "kv/range/cache/recent_writes.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>

#include "base/rng.h"
#include "kv/mvcc/mvcc.h"

namespace steno::range {
namespace {

TEST(RecentWrites, AnswersExactlyOrNotAtAll) {
  Rng rng(1);
  RecentWrites recent;
  std::vector<std::pair<kv::Key, kv::Timestamp>> all;
  int64_t now_us = 10'000'000;
  recent.Start(kv::Timestamp::FromWall(now_us));
  int answers = 0;
  int refusals = 0;
  for (int step = 0; step < 2'000; ++step) {
    now_us += rng.Between(0, 50'000);
    // Commits are not applied in timestamp order.
    const auto ts = kv::Timestamp::FromWall(now_us - rng.Between(0, 500'000));
    storage::WriteBatch batch;
    mvcc::Put(&batch, all.emplace_back(std::to_string(rng.Between(10, 99)), ts).first, ts, "v");
    recent.OnApplied(batch);
    if (rng.Chance(1, 300)) recent.Shed();
    const auto after = kv::Timestamp::FromWall(now_us - rng.Between(0, 7'000'000));
    const auto upto = kv::Timestamp::FromWall(now_us - rng.Between(0, 200'000));
    const kv::Span span{"3", "6"};
    const auto keys = recent.KeysIn(span, after, upto, SIZE_MAX);
    ++(keys.has_value() ? answers : refusals);
    if (!keys.has_value()) continue;
    std::set<kv::KeyView> expected;
    for (const auto& [key, at] : all) {
      if (span.Contains(key) && at > after && at <= upto) expected.insert(key);
    }
    ASSERT_EQ(*keys, std::vector(expected.begin(), expected.end()));
  }
  EXPECT_GT(answers, 500);
  EXPECT_GT(refusals, 100);
}

TEST(RecentWrites, StopsWhenNobodyAsks) {
  RecentWrites recent;
  recent.Start(kv::Timestamp::FromWall(1));
  storage::WriteBatch batch;
  mvcc::Put(&batch, "k", kv::Timestamp::FromWall(3 * RecentWrites::kKeepUs), "v");
  recent.OnApplied(batch);
  EXPECT_FALSE(recent.active());
}

}  // namespace
}  // namespace steno::range
