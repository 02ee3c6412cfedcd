// A transaction that began before a version was written, and reads it at a later leaseholder.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <variant>

#include "kv/store/store_rows_test_util.h"

namespace steno::store {
namespace {

class LongReaderTest : public ::testing::Test {
 protected:
  void SetUp() override {
    MakeThree(&group_);
    ASSERT_TRUE(group_.Put("m", "old"));
    began_ = group_.Now(1);
    group_.time().Run(2'000);
    ASSERT_TRUE(group_.Put("m", "new"));
  }

  // Returns the value, or "uncertain", from whichever node serves the range within ten seconds.
  std::string Read(kv::RangeId range) {
    std::optional<std::string> result;
    const auto note = [&result](kv::BatchResponse response) {
      if (response.ok()) {
        result = std::get<kv::GetReply>(response.replies()[0]).value;
      } else if (std::holds_alternative<kv::ReadUncertain>(response.refusal())) {
        result = "uncertain";
      }
    };
    for (int attempt = 0; attempt < 100 && !result.has_value(); ++attempt) {
      kv::BatchRequest batch;
      batch.range = range;
      batch.txn = {.id = {.high = 2, .low = 1},
                   .read_ts = began_,
                   .uncertainty_limit = began_.Plus(500'000)};
      batch.requests.emplace_back(kv::GetRequest{.key = "m"});
      const int node = 1 + attempt % 3;
      if (group_.running(node)) group_.store(node).Execute(std::move(batch), note);
      group_.time().Run(100);
    }
    return result.value_or("no answer");
  }

  StoreGroup group_{{.nodes = 3}};
  kv::Timestamp began_;
};

TEST_F(LongReaderTest, KeepsItsSnapshotAfterLeaseTransfers) {
  const auto leader = [this] {
    for (int n = 1; n <= 3; ++n) {
      if (group_.Status(n).value_or(RangeStatus()).serves) return n;
    }
    return 0;
  };
  for (int transfer = 0; transfer < 2; ++transfer) {
    const int before = leader();
    group_.store(before).Drain();
    ASSERT_TRUE(group_.time().RunUntil(5'000, [&] { return leader() != 0 && leader() != before; }));
    EXPECT_EQ(Read(kFirstRange), "old");
  }
}

TEST_F(LongReaderTest, KeepsItsSnapshotAfterASplit) {
  ASSERT_TRUE(group_.Split("k", 2));
  EXPECT_EQ(Read(kv::RangeId(2)), "old");
}

// The clock of the lost leader may have been ahead by more than its bound.
TEST_F(LongReaderTest, IsUncertainAfterAFailover) {
  group_.Kill(1);
  EXPECT_EQ(Read(kFirstRange), "uncertain");
}

}  // namespace
}  // namespace steno::store
