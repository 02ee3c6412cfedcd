#include "sql/activity/retry_watch.h"

#include <gtest/gtest.h>

#include "kv/api/keys.h"

namespace steno::sql {
namespace {

constexpr int64_t kRetryUs = RetryWatch::kRetryWithinUs;

TxnShape ShapeThatReads(const std::string& row, uint64_t written_table) {
  TxnShape shape;
  shape.NoteRead(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(100), 1) + row);
  shape.NoteWrite(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(written_table), 1));
  return shape;
}

TEST(RetryWatch, OnlyTheSameApplicationAndShapeCountAsARetry) {
  const Application shop{"shop", "web", "cms"};
  RetryWatch watch;
  EXPECT_TRUE(watch.NoteFailure(shop, ShapeThatReads("a", 101), true, 0));
  EXPECT_FALSE(watch.NoteTransaction({"shop", "web", "other"}, ShapeThatReads("a", 101)));
  EXPECT_FALSE(watch.NoteTransaction(shop, ShapeThatReads("b", 101)));
  EXPECT_FALSE(watch.NoteTransaction(shop, ShapeThatReads("a", 102)));
  EXPECT_TRUE(watch.NoteTransaction(shop, ShapeThatReads("a", 101)));
  std::vector<RetryWatch::Suspect> logged;
  EXPECT_FALSE(watch.Expire(kRetryUs, &logged));
  EXPECT_TRUE(logged.empty());
  EXPECT_EQ(watch.totals().failures_at_commit, 1U);
  EXPECT_EQ(watch.totals().unretried, 0U);
}

TEST(RetryWatch, LogsOnceAMinuteAndRemembersAnHour) {
  RetryWatch watch;
  std::vector<RetryWatch::Suspect> logged;
  for (int64_t at_us = 0; at_us < 7 * kRetryUs; at_us += kRetryUs) {
    EXPECT_TRUE(watch.NoteFailure({"shop", "web", ""}, ShapeThatReads("a", 101), false, at_us));
    EXPECT_TRUE(watch.Expire(at_us + kRetryUs - 1, &logged));
    EXPECT_FALSE(watch.Expire(at_us + kRetryUs, &logged));
  }
  ASSERT_EQ(logged.size(), 2U);
  EXPECT_EQ(logged[1].totals.unretried, 7U);
  EXPECT_EQ(watch.Suspects(362 * kRetryUs).at(0).unretried_last_hour, 5);
  EXPECT_TRUE(watch.Suspects(367 * kRetryUs).empty());
}

}  // namespace
}  // namespace steno::sql
