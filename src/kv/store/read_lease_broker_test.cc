#include "kv/store/read_lease_broker.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace steno::store {
namespace {

TEST(ReadLeaseBroker, RenewsAllRangesInUseAndFewIdleOnes) {
  constexpr int64_t kSecondNs = 1'000'000'000;
  constexpr int64_t kNowNs = 1'000 * kSecondNs;
  std::vector<std::pair<int64_t, kv::RangeId>> read_ns = {{kSecondNs, kv::RangeId(1)}};
  for (uint64_t id = 2; id <= 1'000; ++id) {
    read_ns.emplace_back(id > 900 ? kNowNs - 30 * kSecondNs : INT64_MIN, kv::RangeId(id));
  }
  const std::vector<kv::RangeId> chosen = ChooseRenewals(read_ns, kNowNs);
  EXPECT_EQ(chosen.size(), 100U + 32U);
  EXPECT_EQ(std::ranges::count_if(chosen, [](kv::RangeId id) { return id.value() > 900; }), 100);
  EXPECT_EQ(std::ranges::count(chosen, kv::RangeId(1)), 1) << "it was read long ago";
}

}  // namespace
}  // namespace steno::store
