#include "kv/store/policies/gateways.h"

#include <gtest/gtest.h>

namespace steno::store {
namespace {

using cluster::Gateway;

constexpr kv::RangeId kUsedRange(7);
constexpr kv::NodeId kA(1);
constexpr kv::NodeId kB(2);
constexpr int64_t kSecondNs = 1'000'000'000;

void Read(Gateways* gateways, kv::NodeId from, int count) {
  for (int i = 0; i < count; ++i) gateways->Note(kUsedRange, from, false);
}

TEST(Gateways, KnowsWhoAsksForNearlyAll) {
  Gateways gateways;
  EXPECT_EQ(gateways.Main(kUsedRange, 1), std::nullopt);
  Read(&gateways, kA, 90);
  EXPECT_EQ(gateways.Main(kUsedRange, 90), Gateway{kA});
  EXPECT_EQ(gateways.Main(kUsedRange, 91), std::nullopt) << "too few";
  Read(&gateways, kB, 10);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), Gateway{kA});
  Read(&gateways, kB, 1);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), std::nullopt) << "others ask, too";
}

TEST(Gateways, KnowsWhetherTheyWrite) {
  Gateways gateways;
  Read(&gateways, kA, 90);
  for (int i = 0; i < 10; ++i) gateways.Note(kUsedRange, kA, true);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), Gateway{kA});
  gateways.Note(kUsedRange, kA, true);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), (Gateway{.node = kA, .writes = true}));
}

TEST(Gateways, ForgetsWhatWasAskedLongAgo) {
  Gateways gateways;
  gateways.Tick(kUsedRange, 100 * kSecondNs);
  Read(&gateways, kA, 50);
  gateways.Tick(kUsedRange, 111 * kSecondNs);
  EXPECT_EQ(gateways.Main(kUsedRange, 50), Gateway{kA});
  Read(&gateways, kB, 4);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), Gateway{kA});
  Read(&gateways, kB, 6);
  gateways.Tick(kUsedRange, 122 * kSecondNs);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), Gateway{kB});
  gateways.Forget(kUsedRange);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), std::nullopt);
}

TEST(Gateways, RemembersThroughAPause) {
  Gateways gateways;
  gateways.Tick(kUsedRange, 100 * kSecondNs);
  Read(&gateways, kA, 50);
  for (int64_t second = 111; second < 400; ++second) gateways.Tick(kUsedRange, second * kSecondNs);
  EXPECT_EQ(gateways.Main(kUsedRange, 50), Gateway{kA});
  gateways.Tick(kUsedRange, 412 * kSecondNs);
  EXPECT_EQ(gateways.Main(kUsedRange, 1), std::nullopt);
}

}  // namespace
}  // namespace steno::store
