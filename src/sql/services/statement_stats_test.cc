#include "sql/services/statement_stats.h"

#include <gtest/gtest.h>

#include <string>

namespace steno::sql {
namespace {

constexpr uint32_t kUser = 10;
constexpr uint32_t kDatabase = 100;

TEST(StatementStats, CountsWhatDiffersInConstantsAlone) {
  StatementStats stats;
  const StatementCountsPtr counts = stats.Find(kUser, kDatabase, "SELECT 1");
  EXPECT_EQ(stats.Find(kUser, kDatabase, "SELECT 2"), counts);
  EXPECT_NE(stats.Find(kUser + 1, kDatabase, "SELECT 2"), counts);
  EXPECT_NE(stats.Find(kUser, kDatabase, "SELECT a"), counts);
  EXPECT_TRUE(stats.List().empty());
  counts->AddRun(1, 2000, 5);
  counts->AddRun(2, 4000, 1);
  counts->AddRestart();
  ASSERT_EQ(stats.List().size(), 1u);
  const StatementInfo info = stats.List()[0];
  EXPECT_EQ(info.query, "SELECT $1");
  EXPECT_EQ(info.calls, 2u);
  EXPECT_EQ(info.rows, 6u);
  EXPECT_EQ(info.restarts, 1u);
  EXPECT_EQ(info.min_ms, 2);
  EXPECT_EQ(info.max_ms, 4);
  EXPECT_EQ(info.total_ms, 6);
}

TEST(StatementStats, ForgetsTheOldest) {
  StatementStats stats;
  const StatementCountsPtr first = stats.Find(kUser, kDatabase, "SELECT a");
  first->AddRun(1, 1, 1);
  for (size_t i = 0; i < StatementStats::kStatementsMax; ++i) {
    stats.Find(kUser, kDatabase, "SELECT b" + std::to_string(i))
        ->AddRun(static_cast<int64_t>(i) + 2, 1, 1);
  }
  EXPECT_TRUE(first->forgotten());
  EXPECT_LE(stats.List().size(), StatementStats::kStatementsMax);
  EXPECT_GT(stats.List().size(), StatementStats::kStatementsMax * 9 / 10);
}

TEST(StatementStats, ResetsWhatIsMeant) {
  StatementStats stats;
  for (const uint32_t user : {kUser, kUser + 1}) {
    stats.Find(user, kDatabase, "SELECT 1")->AddRun(1, 1, 1);
  }
  stats.Reset(kUser, 0, 1);
  EXPECT_EQ(stats.List().size(), 2u);
  stats.Reset(kUser, 0, 0);
  ASSERT_EQ(stats.List().size(), 1u);
  EXPECT_EQ(stats.List()[0].user_id, kUser + 1);
  stats.Reset(0, 0, 0);
  EXPECT_TRUE(stats.List().empty());
}

TEST(StatementStats, AddsWhatOthersHaveCounted) {
  StatementInfo sum;
  AddCounts({.calls = 2, .rows = 3, .total_ms = 5, .min_ms = 1, .max_ms = 4, .squares = 17}, &sum);
  AddCounts({.restarts = 1}, &sum);
  AddCounts({.calls = 1, .rows = 1, .total_ms = 9, .min_ms = 9, .max_ms = 9, .squares = 81}, &sum);
  EXPECT_EQ(sum.calls, 3u);
  EXPECT_EQ(sum.restarts, 1u);
  EXPECT_EQ(sum.min_ms, 1);
  EXPECT_EQ(sum.max_ms, 9);
  EXPECT_EQ(sum.squares, 98);
}

}  // namespace
}  // namespace steno::sql
