#include "kv/api/history_kept.h"

#include <gtest/gtest.h>

namespace steno::kv {
namespace {

TEST(HistoryKept, CoversTheTtlAndProtectedTimesForADay) {
  constexpr int64_t kSecond = 1'000'000;
  constexpr int64_t kDay = 86'400 * kSecond;
  constexpr Timestamp kNow = Timestamp::FromWall(20'000 * kDay);
  const auto horizon = [kNow](int64_t age_us) { return kNow.Plus(-age_us); };
  ClusterSettings settings;
  settings.Set(kGcTtl, 5'000);
  EXPECT_EQ(HistoryKeptFrom(settings, horizon), kNow.Plus(-5 * kSecond));
  EXPECT_EQ(HistoryKeptFrom(settings, horizon, kSecond), kNow.Plus(-6 * kSecond));
  settings.SetProtectedTime(kNow.Plus(-20 * kSecond).raw());
  EXPECT_EQ(HistoryKeptFrom(settings, horizon), kNow.Plus(-20 * kSecond - 1));
  settings.SetProtectedTime(kNow.Plus(-2 * kDay).raw());
  EXPECT_EQ(HistoryKeptFrom(settings, horizon), kNow.Plus(-kDay));
  EXPECT_EQ(HistoryKeptFrom(settings, [](int64_t) { return Timestamp(); }), Timestamp());
}

}  // namespace
}  // namespace steno::kv
