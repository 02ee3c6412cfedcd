#include "server/budget/admission.h"

#include <gtest/gtest.h>

namespace steno::server {
namespace {

constexpr int64_t kMilli = 1'000'000;

TEST(Admission, IsBusyWhileForegroundRequestsKeepComing) {
  Admission admission(100);
  for (int i = 0; i < 99; ++i) admission.CountForeground();
  EXPECT_FALSE(admission.IsBusy(1000 * kMilli));
  for (int i = 0; i < 20; ++i) admission.CountForeground();
  EXPECT_TRUE(admission.IsBusy(1200 * kMilli));
  EXPECT_TRUE(admission.IsBusy(1300 * kMilli));
  EXPECT_FALSE(admission.IsBusy(1400 * kMilli));
}

TEST(Admission, PausesAsLongAsAllJobsHaveWorked) {
  Admission admission(100);
  EXPECT_EQ(admission.PauseNs(0), 0);
  admission.Charge(0, 3 * kMilli);
  admission.Charge(kMilli, 3 * kMilli);
  EXPECT_EQ(admission.PauseNs(4 * kMilli), 4 * kMilli);
  EXPECT_EQ(admission.PauseNs(9 * kMilli), 0);
}

TEST(Admission, JobsThatWaitedForLongDoNotStarveOthers) {
  Admission admission(100);
  for (int i = 0; i < 1000; ++i) admission.Charge(0, 5000 * kMilli);
  EXPECT_LE(admission.PauseNs(5000 * kMilli), 200 * kMilli);
}

}  // namespace
}  // namespace steno::server
