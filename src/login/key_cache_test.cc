#include "login/key_cache.h"

#include <gtest/gtest.h>

namespace steno::login {
namespace {

constexpr KeyTimes kTimes{.refresh_ns = 300, .retry_ns = 5, .request_ns = 60, .lifetime_ns = 3600};

TEST(KeyCache, KeysOutlastFailedReadsOnlyForTheirLifetime) {
  KeyCache cache(kTimes);
  EXPECT_TRUE(cache.IsDue(0));
  EXPECT_EQ(cache.Keys(0), nullptr);
  cache.EndRead(std::make_shared<const auth::KeySet>(), 0);
  EXPECT_FALSE(cache.IsDue(299));
  EXPECT_TRUE(cache.IsDue(300));
  cache.EndRead(nullptr, 3590);
  EXPECT_FALSE(cache.IsDue(3594));
  EXPECT_TRUE(cache.IsDue(3595));
  EXPECT_NE(cache.Keys(3599), nullptr);
  EXPECT_EQ(cache.Keys(3600), nullptr);
}

TEST(KeyCache, UnknownKeysCauseOneReadInAnInterval) {
  KeyCache cache(kTimes);
  int reads = 0;
  for (int64_t now = 0; now < 150; ++now) {
    cache.Request(now);
    if (!cache.IsDue(now)) continue;
    ++reads;
    cache.EndRead(std::make_shared<const auth::KeySet>(), now);
  }
  EXPECT_EQ(reads, 4);  // the first, and those at 1, 61 and 121
}

}  // namespace
}  // namespace steno::login
