#include "kv/txn/read/open_reads.h"

#include <gtest/gtest.h>

#include <memory>

#include "runtime/clock.h"

namespace steno::txn {
namespace {

TEST(OpenReads, TellTheOldestThatIsOpen) {
  ManualClock clock(1'000);
  hlc::HybridClock hlc(&clock, /*max_offset_us=*/500'000);
  OpenReads reads(&hlc);
  OpenReads::Owner owner;
  auto first = std::make_unique<OpenReads::Pin>();
  const hlc::Timestamp first_ts = reads.Begin(&owner, first.get());
  clock.Advance(1'000'000);
  auto second = std::make_unique<OpenReads::Pin>();
  const hlc::Timestamp second_ts = reads.Begin(&owner, second.get());
  auto third = std::make_unique<OpenReads::Pin>();
  const hlc::Timestamp third_ts = reads.Begin(&owner, third.get());
  EXPECT_EQ(reads.From(), first_ts);
  second.reset();
  EXPECT_EQ(reads.From(), first_ts);
  first.reset();
  EXPECT_GT(third_ts, second_ts);
  EXPECT_EQ(reads.From(), third_ts);
}

// What begins after the answer reads no lower.
TEST(OpenReads, WithNoneOpenTellTheTime) {
  ManualClock clock(1'000);
  hlc::HybridClock hlc(&clock, /*max_offset_us=*/500'000);
  OpenReads reads(&hlc);
  OpenReads::Owner owner;
  const hlc::Timestamp told = reads.From();
  OpenReads::Pin pin;
  EXPECT_GT(reads.Begin(&owner, &pin), told);
  EXPECT_GT(reads.From(), told);
}

}  // namespace
}  // namespace steno::txn
