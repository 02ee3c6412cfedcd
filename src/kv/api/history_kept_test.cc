#include "kv/api/history_kept.h"

#include <gtest/gtest.h>

namespace steno::kv {
namespace {

TEST(ClusterSettings, TheCollectableAgeCountsFromTheLastRead) {
  constexpr int64_t kSecond = 1'000'000;
  constexpr int64_t kDay = 86'400 * kSecond;
  constexpr int64_t kRead = 20'000 * kDay;
  ClusterSettings settings;
  settings.Set(kGcTtl, 5'000);
  settings.SetReadAt(Timestamp::FromWall(kRead));
  EXPECT_EQ(CollectableAgeUs(settings, kRead - kSecond), 5 * kSecond);
  EXPECT_EQ(CollectableAgeUs(settings, kRead), 5 * kSecond);
  EXPECT_EQ(CollectableAgeUs(settings, kRead + 30 * kSecond), 35 * kSecond);
  EXPECT_EQ(CollectableAgeUs(settings, kRead + 2 * kDay), kDay);

  settings.SetProtectedTime(Timestamp::FromWall(kRead - 20 * kSecond).raw());
  EXPECT_EQ(CollectableAgeUs(settings, kRead + 30 * kSecond), 50 * kSecond + 1);
}

}  // namespace
}  // namespace steno::kv
