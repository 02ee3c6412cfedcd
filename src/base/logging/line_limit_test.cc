#include "base/logging/line_limit.h"

#include <gtest/gtest.h>

namespace steno {
namespace {

TEST(LineLimit, HasRoomAgainInTheNextSecond) {
  LineLimit limit("test: lines");
  for (int i = 0; i < LineLimit::kLinesPerSecond; ++i) ASSERT_TRUE(limit.Admits(i));
  EXPECT_FALSE(limit.Admits(999'999'999));
  EXPECT_TRUE(limit.Admits(1'000'000'000));
}

}  // namespace
}  // namespace steno
