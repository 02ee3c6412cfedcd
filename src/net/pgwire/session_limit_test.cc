#include "net/pgwire/session_limit.h"

#include <gtest/gtest.h>

namespace steno::pgwire {
namespace {

TEST(SessionLimit, OrdinaryRolesNeverHoldAReservedPlace) {
  metrics::Registry registry;
  SessionLimit limit(1, registry.AddCounter("refused_total", "Refusals."), &registry);
  EXPECT_TRUE(limit.TryAcquire());
  EXPECT_FALSE(limit.TryAcquire());
  EXPECT_TRUE(limit.MayGetReserved("app"));
  EXPECT_FALSE(limit.TryAcquireReserved("app", /*is_superuser=*/false));
  EXPECT_FALSE(limit.MayGetReserved("app"));
  limit.ForgetRefused();
  EXPECT_TRUE(limit.MayGetReserved("app"));
  for (int i = 0; i < kSuperuserConnections; ++i) {
    EXPECT_TRUE(limit.TryAcquireReserved("root", /*is_superuser=*/true));
  }
  EXPECT_FALSE(limit.MayGetReserved("root"));
  EXPECT_FALSE(limit.TryAcquireReserved("root", /*is_superuser=*/true));
  limit.Release();
  EXPECT_FALSE(limit.TryAcquire());
  EXPECT_TRUE(limit.MayGetReserved("root"));
}

}  // namespace
}  // namespace steno::pgwire
