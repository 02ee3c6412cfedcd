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

// Returns the percentage of a second for which a job runs that never waits for anything else.
int64_t ShareOfJob(Admission* admission, int64_t slice_ns) {
  int64_t worked_ns = 0;
  for (int64_t now_ns = 0; now_ns < 1000 * kMilli; now_ns += admission->PauseNs(now_ns)) {
    now_ns += slice_ns;
    worked_ns += slice_ns;
    admission->ChargeComputing(slice_ns, now_ns);
  }
  return (worked_ns + (5 * kMilli)) / (10 * kMilli);
}

TEST(Admission, AJobGetsHalfOfTheTimeHoweverShortItsSlices) {
  for (const int64_t slice_ns : {kMilli / 100, kMilli, 10 * kMilli}) {
    Admission admission(100);
    EXPECT_EQ(ShareOfJob(&admission, slice_ns), 50) << slice_ns;
  }
}

TEST(Admission, QueueingShrinksTheShareToAFifth) {
  Admission admission(100);
  for (int i = 0; i < 100; ++i) admission.NoteQueueing(1000 * kMilli);
  EXPECT_EQ(ShareOfJob(&admission, kMilli), 20);
}

TEST(Admission, TheShareGrowsBackWhenQueueingEnds) {
  Admission admission(100);
  for (int i = 0; i < 100; ++i) admission.NoteQueueing(1000 * kMilli);
  for (int i = 0; i < 100; ++i) admission.NoteQueueing(0);
  EXPECT_EQ(ShareOfJob(&admission, kMilli), 50);
}

TEST(Admission, ALargeNodeHasRoomForAWholeJob) {
  Admission admission(100, /*lanes=*/2);
  EXPECT_EQ(ShareOfJob(&admission, kMilli), 100);
}

TEST(Admission, RequestsAndComputingShareTheBudget) {
  Admission admission(100);
  EXPECT_EQ(admission.PauseNs(0), 0);
  admission.ChargeRequest(3 * kMilli, 3 * kMilli);
  admission.ChargeComputing(2 * kMilli, 3 * kMilli);
  EXPECT_EQ(admission.PauseNs(4 * kMilli), 6 * kMilli);
  EXPECT_EQ(admission.PauseNs(10 * kMilli), 0);
}

TEST(Admission, JobsResumeOneAfterAnother) {
  Admission admission(100);
  admission.ChargeRequest(3 * kMilli, 3 * kMilli);
  EXPECT_EQ(admission.PauseNs(3 * kMilli), 3 * kMilli);
  EXPECT_EQ(admission.PauseNs(3 * kMilli), 4 * kMilli);
}

TEST(Admission, NoJobStarves) {
  Admission admission(100);
  for (int i = 0; i < 1000; ++i) {
    admission.ChargeComputing(5000 * kMilli, 5000 * kMilli);
    EXPECT_LE(admission.PauseNs(5000 * kMilli), Admission::kPauseMaxNs);
  }
  EXPECT_EQ(admission.PauseNs((5000 * kMilli) + Admission::kPauseMaxNs), 0);
}

}  // namespace
}  // namespace steno::server
