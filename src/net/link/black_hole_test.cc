#include "net/link/black_hole.h"

#include <gtest/gtest.h>

namespace steno::link {
namespace {

TEST(BlackHoleDetector, NeedsALostRetryAfterAnAnsweredProbe) {
  using enum BlackHoleDetector::Action;
  for (const bool recovers : {false, true}) {
    BlackHoleDetector detector;
    EXPECT_EQ(detector.Poll(1), kNone);
    for (const int retries : {2, 3, 4}) EXPECT_EQ(detector.Poll(retries), kProbe);
    detector.OnProbeAnswered(4);
    for (const int retries : {4, 4, 5}) EXPECT_EQ(detector.Poll(retries), kNone);
    EXPECT_EQ(detector.Poll(recovers ? 0 : 5), recovers ? kNone : kUseSmallPackets);
  }
}

}  // namespace
}  // namespace steno::link
